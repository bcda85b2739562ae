package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The handlers of the rows that block or that the router answers, by the row's id. One for each
 * loop.
 */
@NullMarked
final class HandlerTable implements Handlers {
  private final CommandTable table;
  private final Handler[] handlers;
  private final Map<Integer, Consumer<Request>> queueListeners = new HashMap<>();

  HandlerTable(CommandTable table) {
    this.table = table;
    this.handlers = new Handler[table.rows().getLast().id() + 1];
  }

  @Override
  public void bind(String name, Handler handler) {
    int id = idOf(name);
    if (handlers[id] != null) {
      throw new IllegalStateException("two handlers are bound to '" + name + "'");
    }
    handlers[id] = handler;
  }

  @Override
  public void bindRest(Predicate<CommandSpec> wanted, Function<CommandSpec, Handler> handlerOf) {
    for (CommandSpec row : table.rows()) {
      if (handlers[row.id()] == null && wanted.test(row)) {
        handlers[row.id()] = handlerOf.apply(row);
      }
    }
  }

  @Override
  public void onQueued(String name, Consumer<Request> listener) {
    queueListeners.merge(idOf(name), listener, Consumer::andThen);
  }

  private int idOf(String name) {
    CommandSpec row = table.find(name);
    if (row == null) {
      throw new IllegalStateException("commands.json has no row '" + name + "'");
    }
    return row.id();
  }

  /** Fails at startup if a row needs a handler and has none. */
  void checkComplete() {
    for (CommandSpec row : table.rows()) {
      boolean needsHandler = PathChooser.isAnswered(row) || row.has(CommandSpec.Flag.BLOCKING);
      if (needsHandler && handlers[row.id()] == null) {
        throw new IllegalStateException("no handler is bound to " + row.quoted());
      }
    }
  }

  /** Runs a command that the router answers, as soon as the client's earlier commands allow. */
  void start(Request request) {
    if (request.client().hasQueued() && !request.spec().has(Trait.PIPELINED)) {
      request.afterEarlier(this::run);
    } else {
      run(request);
    }
  }

  void run(Request request) {
    Handler handler = handlers[request.spec().id()];
    if (request.spec().route() == CommandSpec.Route.ROUTER) {
      request.reply().timing().execute(() -> handler.run(request));
    } else {
      handler.run(request);
    }
  }

  /** Called when MULTI has queued the command. */
  void queued(Request request) {
    Consumer<Request> listener = queueListeners.get(request.spec().id());
    if (listener != null) {
      listener.accept(request);
    }
  }
}
