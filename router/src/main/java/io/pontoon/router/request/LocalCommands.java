package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.request.state.ClientState;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Registers {@link LocalCommand}s, which the router answers from its own state. One for each loop.
 */
@NullMarked
public final class LocalCommands {
  private final Handlers handlers;
  private final RespWriter writer = new RespWriter(4096);

  public LocalCommands(Handlers handlers) {
    this.handlers = handlers;
  }

  /** See {@link Handlers#bind}. */
  public void bind(String name, LocalCommand command) {
    handlers.bind(name, handler(command));
  }

  /** Binds a command that writes its reply at once. */
  public void bindWriting(String name, LocalCommand.Writing command) {
    bind(name, LocalCommand.Writing.handler(command));
  }

  /** See {@link Handlers#bindRest}; takes only rows with the route {@code ROUTER}. */
  public void bindRest(
      Predicate<CommandSpec> wanted, Function<CommandSpec, LocalCommand> commandOf) {
    handlers.bindRest(
        row -> row.route() == CommandSpec.Route.ROUTER && wanted.test(row),
        row -> handler(commandOf.apply(row)));
  }

  /**
   * Returns the command as a handler, without binding it. A caller can then wrap the handler before
   * binding it.
   */
  public Handler handler(LocalCommand command) {

    return request -> {
      ClientState state = request.client().state();
      state.choseReplies = false;
      writer.truncate(0);
      writer.protocol(state.resp3);
      if (command.run(request.args(), request.client(), writer, request.reply())) {
        if (state.choseReplies) {
          request.reply().silent = state.replies != ClientState.ReplyMode.ON;
        }
        request.answer(writer.toBytes());
      }
    };
  }
}
