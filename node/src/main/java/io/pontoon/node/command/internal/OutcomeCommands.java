package io.pontoon.node.command.internal;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Publications;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.command.wire.Outcome;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.BatchOutcomes;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.transaction.Transactions.Id;
import io.pontoon.node.transaction.Transactions.State;
import java.nio.ByteBuffer;

/**
 * Tells clients later what became of writes that were answered {@code INDETERMINATE}. Whatever was
 * not carried out when somebody asks never will be: so the answer is final.
 */
public final class OutcomeCommands {
  private OutcomeCommands() {}

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("outcome"), OutcomeCommands::outcome);
    binder.bind(table.internal("keep_replies"), OutcomeCommands::keep);
    binder.bind(table.internal("follow_command"), x -> x.reply.ok());
    binder.bind(table.internal("outcome_of_part"), OutcomeCommands::ofPart);
  }

  private static void outcome(Execution x) {
    Args args = x.args;
    CommandTrace trace =
        CommandTrace.read(ByteBuffer.wrap(args.array(), args.offset(0), args.length(0)));
    BatchOutcomes.Answer answer =
        trace.session() == 0
            ? new BatchOutcomes.Answer(Outcome.FORGOTTEN)
            : x.outcomes().ask(trace.session(), trace.batch(), trace.place(), trace.known());
    byte[] reply = answer.reply();
    Signal signal = reply == null ? null : Signal.of(reply);
    if (reply == null) {
      boolean waits = trace.waiting() != 0 && (answer.outcome() != Outcome.NEVER || trace.ends());
      if (waits) {
        waiting(x, trace.waiting());
      } else {
        x.reply.raw(answer.outcome().word());
      }
    } else if (signal instanceof Signal.LockWait(long id)) {
      waiting(x, id);
    } else if (signal instanceof Signal.Blocked || signal instanceof Signal.Resend) {
      waiting(x, trace.waiting());
    } else if (trace.ends()
        && isSkipped(signal)
        && x.settings().entryVersion() >= ClusterVersion.REDIRECTED_CANCELLATIONS) {
      // Only the cancellation was redirected, so the command may have been executed since.
      waiting(x, trace.waiting());
    } else {
      done(x, reply);
      if (!answer.isAlike() && x.transactions.isStrict()) {
        x.result.countsFor(answer.charge());
      }
    }
    if (!answer.isAlike() && x.hasConstantCharges()) {
      x.result.repliedInAnyOrder(); // Another replica may have kept the reply, or not.
    }
  }

  /** Whether the command was passed over because of an earlier command of its batch. */
  private static boolean isSkipped(Signal signal) {
    return signal instanceof Signal.NotTried
        || (signal instanceof Signal.Moved(int slot) && slot == Signal.Moved.FOLLOWS);
  }

  private static void done(Execution x, byte[] reply) {
    Signal signal = Signal.of(reply);
    if (signal instanceof Signal.Moved
        || signal instanceof Signal.NotTried
        || signal instanceof ScriptRefusal
        || signal instanceof Signal.Cancelled) {
      x.reply.raw(Outcome.NEVER.word());
    } else if (x.result.fits(reply.length)) {
      int prefix = Publications.prefixLength(reply, 0, reply.length);
      x.reply.raw(Outcome.DONE.word());
      x.reply.raw(reply, prefix, reply.length - prefix);
    }
  }

  /** A command that has waited in the group, or does so still: then no longer. */
  private static void waiting(Execution x, long id) {
    BlockedCommands.Command command = x.blocked.find(id);
    if (command == null) {
      x.reply.raw(Outcome.FORGOTTEN.word());
      return;
    }
    if (command.reply() == null) {
      x.transactions.remove(id);
      x.blocked.reply(command, new Signal.Cancelled().reply(), x.now);
    }
    done(x, command.reply());
    x.result.repliedAs(command);
  }

  private static void keep(Execution x) {
    ByteBuffer session = ByteBuffer.wrap(x.args.array(), x.args.offset(0), Long.BYTES);
    long id = session.getLong();
    ByteBuffer batches = ByteBuffer.wrap(x.args.array(), x.args.offset(1), x.args.length(1));
    while (batches.hasRemaining()) {
      x.outcomes().keep(id, batches.getLong());
    }
    x.reply.ok();
  }

  private static void ofPart(Execution x) {
    Id id = PreparedTransactions.id(x.args);
    long known = ByteBuffer.wrap(x.args.array()).getLong(x.args.offset(1));
    State state = x.transactions.state(id);
    if (state == State.COMMITTED) {
      x.reply.raw(Outcome.DONE.word());
      byte[] reply = x.transactions.reply(id);
      if (x.result.fits(reply.length)) {
        x.reply.raw(reply);
      }
    } else if (state == State.GRANTED) {
      x.reply.raw(Outcome.OPEN.word());
    } else if (x.transactions.mayHaveForgotten(known)) {
      x.reply.raw(Outcome.FORGOTTEN.word());
    } else {
      if (state == null) {
        PreparedTransactions.giveUp(x, id, false);
      }
      x.reply.raw(Outcome.NEVER.word());
    }
  }
}
