package io.pontoon.router.client;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Combine;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.RouteTable;
import io.pontoon.router.read.Level;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.scatter.TransactionParts.Part;
import java.util.Arrays;
import java.util.List;

/**
 * Reads over several groups that show one moment. All leaders are asked at once. Each says for how
 * long its keys have not changed; when that is since before they were asked, for all of them, then
 * all values were there together. Otherwise they are asked again, and at last the keys are locked.
 * One for each loop.
 */
final class SnapshotReads {
  private static final int TRIES = 3;

  /** Two clocks may differ by this part in their rates: well above the default of leases. */
  private static final int DRIFT_PART = 4;

  private final RouterLoop loop;
  private final Dispatcher dispatcher;
  private final CompoundCommand compound;
  private final CommandSpec gather;
  private final Args args = new Args();
  private final RespWriter writer = new RespWriter(512);

  SnapshotReads(CommandTable table, RouterLoop loop, Dispatcher dispatcher) {
    this.loop = loop;
    this.dispatcher = dispatcher;
    this.compound = new CompoundCommand(table);
    this.gather = table.internal("gather");
  }

  /** Whether the command only reads, and is to show one moment. */
  boolean takes(CommandSpec spec, ClientSession session, RouteTable table) {
    return !spec.isWrite()
        && (compound.isTransaction(spec)
            || spec.name().equals("xread")
            || spec.route() == CommandSpec.Route.SPLIT_KEYS
                && spec.combine() != Combine.GATHER
                && !spec.isInternal()
                && session.consistency().level() == Level.STRONG)
        && table.map().version() >= ClusterVersion.TRANSACTIONS;
  }

  /** Whether a read is carried out on values that are fetched, and that are to be of one moment. */
  boolean takesGathered(CommandSpec spec, ClientSession session, RouteTable table) {
    return spec.combine() == Combine.GATHER
        && session.consistency().level() == Level.STRONG
        && table.map().version() >= ClusterVersion.TRANSACTIONS;
  }

  /** Fetches what keys hold, all at one moment, for a part of a client's reply. */
  void gather(
      ClientConnection client,
      ClientSession session,
      Args keys,
      PendingReply pendingReply,
      ReplySink values) {
    PendingReply part = new PendingReply();
    part.partOf(client, pendingReply, values);
    run(client, session, gather, keys.copy(), part);
  }

  /**
   * Passes on the reply to a read; one whose values are too large to be gathered becomes a
   * transaction, which stages them.
   */
  ReplySink orStaged(ClientSession session, CommandSpec spec, Args command, ReplySink sink) {
    return new ReplySink() {
      @Override
      public void onReply(byte[] from, int offset, int length) {
        sink.onReply(from, offset, length);
      }

      @Override
      public void onError(Failure failure) {
        if (failure.is(Failure.Kind.TOO_LARGE)) {
          dispatcher.lock(session, spec, command, sink);
        } else {
          sink.onError(failure);
        }
      }
    };
  }

  /** {@code command} is kept. */
  void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      PendingReply pendingReply) {
    TransactionParts parts =
        TransactionParts.of(spec, command, compound, loop.clusterClient().table());
    run(client, session, spec, command, parts, pendingReply);
  }

  private void run(
      ClientConnection client,
      ClientSession session,
      CommandSpec spec,
      Args command,
      TransactionParts parts,
      PendingReply pendingReply) {
    if (parts.carriesData() || !parts.fits()) {
      dispatcher.runAcross(client, session, spec, command, pendingReply);
      return;
    }
    session.readsAgain();
    new Read(client, session, spec, command, pendingReply, TRIES).begin(parts);
  }

  /** One attempt. */
  private final class Read {
    private final ClientConnection client;
    private final ClientSession session;
    private final CommandSpec spec;
    private final Args command;
    private final PendingReply pendingReply;
    private final int tries;
    private final long began = loop.now();
    private TransactionParts parts;
    private int missing;
    private long rest = Long.MAX_VALUE;
    private Failure error;
    private boolean moved;

    Read(
        ClientConnection client,
        ClientSession session,
        CommandSpec spec,
        Args command,
        PendingReply pendingReply,
        int tries) {
      this.client = client;
      this.session = session;
      this.spec = spec;
      this.command = command;
      this.pendingReply = pendingReply;
      this.tries = tries;
    }

    void begin(TransactionParts all) {
      if (all.carriesData() || !all.fits()) { // slots have moved since the last attempt
        dispatcher.lock(session, spec, command, pendingReply);
        return;
      }
      parts = all;
      missing = all.parts().size();
      for (Part part : List.copyOf(all.parts())) {
        part.commands.write(compound, new byte[0], List.of(), args);
        String refused =
            session.submit(part.group, compound.snapshotRead(), args, new Answer(this, part), 0);
        if (refused != null) {
          failed(Failure.of(refused));
        }
      }
    }

    private void came() {
      if (--missing > 0) {
        return;
      }
      if (error != null) {
        client.fail(pendingReply, error.text());
        return;
      }
      long took = loop.clockNow() - began;
      if (!moved && rest >= took + took / DRIFT_PART) {
        writer.truncate(0);
        writer.protocol(session.resp3());
        parts.write(compound.isTransaction(spec), null, writer);
        byte[] reply = writer.toBytes();
        client.answer(pendingReply, reply, 0, reply.length);
      } else if (tries > 1) {
        TransactionParts again =
            TransactionParts.of(spec, command, compound, loop.clusterClient().table());
        new Read(client, session, spec, command, pendingReply, tries - 1).begin(again);
      } else {
        dispatcher.lock(session, spec, command, pendingReply);
      }
    }

    private void failed(Failure failure) {
      error = failure;
      came();
    }
  }

  /** What one group answers. */
  private record Answer(Read read, Part part) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      read.session.answered();
      if (ReplyScan.isError(from, offset)) {
        read.failed(Failure.ofReply(from, offset));
        return;
      }
      int at = ReplyScan.afterLine(from, offset);
      read.rest = Math.min(read.rest, ReplyScan.number(from, at));
      part.replies = Arrays.copyOfRange(from, ReplyScan.afterLine(from, at), offset + length);
      read.came();
    }

    @Override
    public void onError(Failure failure) {
      read.failed(failure);
    }

    @Override
    public void onMoved() {
      read.moved = true;
      read.came();
    }
  }
}
