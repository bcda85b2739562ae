package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Where handlers register their rows when a loop starts. Every row must get exactly one. */
@NullMarked
public interface Handlers {
  /** Binds the row with this name; {@code container|subcommand} for a subcommand. */
  void bind(String name, Handler handler);

  /** Binds each row that {@code wanted} accepts and that has no handler yet. */
  void bindRest(Predicate<CommandSpec> wanted, Function<CommandSpec, Handler> handlerOf);

  /** {@code listener} is called after MULTI has queued a command of this row. It must not reply. */
  void onQueued(String name, Consumer<Request> listener);
}
