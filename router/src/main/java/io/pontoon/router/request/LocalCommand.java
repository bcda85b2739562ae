package io.pontoon.router.request;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplySink;
import org.jspecify.annotations.NullMarked;

/** Executes one of the router's own commands, with the right number of arguments. */
@NullMarked
@FunctionalInterface
public interface LocalCommand {
  /** Returns true when the reply was written to {@code to}, false when {@code sink} gets it. */
  boolean run(Args args, ClientContext client, RespWriter to, ReplySink sink);

  /**
   * Wraps a command so that it runs when the client's earlier commands have their replies. Later
   * commands wait for it.
   */
  static LocalCommand inOrder(LocalCommand command) {
    return (args, caller, to, sink) -> {
      Args own = args.copy();
      caller.alone(
          sink,
          reply -> {
            RespWriter written = new RespWriter(256).protocol(caller.state().resp3);
            if (command.run(own, caller, written, reply)) {
              reply.onReply(written.array(), 0, written.length());
            }
          });
      return false;
    };
  }

  /** The handler of a container command that was sent without a subcommand. */
  static LocalCommand withoutSubcommand(CommandSpec spec) {
    if (!spec.hasSubcommands()) {
      throw new IllegalArgumentException("no handler is bound to " + spec.quoted());
    }
    return Writing.handler((args, client, to) -> to.error(CommandErrors.wrongArity(spec)));
  }

  /** A command that writes its reply immediately. */
  @FunctionalInterface
  interface Writing {
    void run(Args args, ClientContext client, RespWriter to);

    static LocalCommand inOrder(Writing command) {
      return LocalCommand.inOrder(handler(command));
    }

    static LocalCommand handler(Writing command) {
      return (args, client, to, sink) -> {
        command.run(args, client, to);
        return true;
      };
    }
  }
}
