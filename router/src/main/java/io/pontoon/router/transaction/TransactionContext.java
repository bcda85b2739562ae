package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.transaction.transfer.TransferRows;
import java.util.List;

/** What the transactions of one loop share: the way to the groups, rows, and scratch buffers. */
public final class TransactionContext {
  /** A busy router and its groups need about so long to split, lock and release one key. */
  private static final long KEY_NANOS = 20_000;

  /** A transaction with at most so many keys fits the ordinary deadline. */
  private static final int TIMELY_KEYS_MAX = 1 << 15;

  public final TransactionLoop loop;
  public final Randomness randomness;
  public final CompoundCommand compound;
  public final TransferRows rows;
  final MigrationPauses migrationPauses;

  /** Null until the loop's planner exists. */
  TransactionCoordinator.Planning planning;

  /** Valid until it is filled again. */
  public final Args args = new Args();

  private final RespWriter writer = new RespWriter(512);
  private final ClientReads noReads = new ClientReads();

  TransactionContext(CommandTable table, TransactionLoop loop, Randomness randomness) {
    this.loop = loop;
    this.migrationPauses = new MigrationPauses(loop);
    this.compound = new CompoundCommand(table);

    this.rows = TransferRows.of(table, compound);
    this.randomness = randomness;
  }

  /** An empty writer, valid until the next call. */
  public RespWriter writer(boolean resp3) {
    writer.truncate(0);
    return writer.protocol(resp3);
  }

  public RouteTable routes() {
    return loop.clusterClient().table();
  }

  /** Null when the map has no such group. */
  public GroupLink link(int group) {
    return loop.clusterClient().link(group);
  }

  /** The time that a transaction with so many keys gets beyond {@code router.deadline}. */
  static long timeFor(long keys) {
    return Math.max(0, keys - TIMELY_KEYS_MAX) * KEY_NANOS;
  }

  /**
   * Postpones the deadlines of groups that have just got parts with so many keys together. Each
   * group gets the whole time, because the groups may share a lane.
   */
  void allowTime(List<Integer> groups, long keys) {
    long nanos = timeFor(keys);
    for (int i = 0; nanos > 0 && i < groups.size(); i++) {
      GroupLink link = link(groups.get(i));
      if (link != null) {
        link.postpone(nanos, loop.now() + nanos);
      }
    }
  }

  /** Whether no leader of this group is known, or the link to it fails. Either may last long. */
  boolean lacksUsableLeader(int group) {
    GroupLink link = link(group);
    return link != null && (link.leader() == 0 || loop.clusterClient().failsProbes(link.leader()));
  }

  /** Adds a strong read to a group's next batch; returns false when too much waits there. */
  public boolean read(GroupLink link, CommandSpec spec, Args command, ReplySink sink) {
    return link.add(spec.id(), 0, false, new ClientReads(), command, sink, loop.now());
  }

  /** Has any replica of the group execute a command on values that were fetched. */
  public void evaluate(int group, boolean resp3, Args command, ReplySink sink) {
    int flags = resp3 ? CommandCodec.RESP3 : 0;
    if (CommandCodec.sizeBound(command) > GatheredCommand.BYTES_MAX) {
      sink.onError(Failure.of(Signal.TooLarge.VALUES));
    } else if (!loop.clusterClient().compute(group, rows.evaluate(), flags, command, sink)) {
      sink.onError(Failure.busy(group));
    }
  }

  /** For a transaction that was aborted because the group did not reply. */
  public static Failure silent(int group) {
    return Failure.silent(group);
  }

  /** Adds a write to a group's next batch; returns false when too much waits there. */
  public boolean send(
      GroupLink link, CommandSpec spec, boolean resp3, Args command, ReplySink sink) {
    int flags = resp3 ? CommandCodec.RESP3 : 0;
    if (compound.isPart(spec) && loop.clusterClient().transfers().isSplit(command)) {
      boolean added =
          loop.clusterClient().transfers().upload(link, spec.id(), flags, command, sink, null);
      command.forget();
      return added;
    }
    return link.add(spec.id(), flags, true, noReads, command, sink, loop.now());
  }
}
