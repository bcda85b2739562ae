package io.pontoon.ops.archive.run;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.resp.Args;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.TransactionEnd;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds FLUSHALL, FLUSHDB and SWAPDB in log entries, also among planned commands. Such a command is
 * a transaction that locks all keys of all groups. In each group, one entry comes just before the
 * transaction's commit. Together, these entries form a consistent cut, from which the state before
 * the command can be restored.
 */
@NullMarked
final class FlushIndex {
  /**
   * The limit on the log positions, one for each group of each flush, that are collected between
   * two cuts. Further flushes are not indexed.
   */
  private static final int MARKS_MAX = 50_000;

  /** A transaction that has not ended after this long is assumed to have been aborted. */
  private static final long PENDING_MILLIS = 3_600_000;

  private final CommandTable table = CommandTable.standard();
  private final CompoundCommand compound = new CompoundCommand(table);
  private final CommandSpec flushDb = table.find("flushdb");
  private final CommandSpec flushAll = table.find("flushall");
  private final CommandSpec swapDb = table.find("swapdb");
  private final CommandSpec commit = table.internal("commit");
  private final CommandSpec abort = table.internal("abort");
  private final LogPayload.Reader reader = new LogPayload.Reader();
  private final Args args = new Args();
  private final Map<Transactions.Id, Flush.Pending> pending = new LinkedHashMap<>();
  private final List<Flush> found = new ArrayList<>();
  private long lastCutTime;

  FlushIndex(List<Flush.Pending> before, long lastCutTime) {
    this.lastCutTime = lastCutTime;
    before.forEach(each -> pending.put(new Transactions.Id(each.loop(), each.number()), each));
  }

  void scan(LogEntry entry) {
    if (entry.payload().length == 0) {
      return;
    }
    reader.reset(entry.payload());
    while (reader.next()) {
      if (reader.kind() == LogPayload.BATCH) {
        for (int at = reader.start(); at < reader.end(); ) {
          int next = CommandCodec.readArgs(entry.payload(), at, reader.end(), args);
          onCommand(entry, at);
          at = next;
        }
      } else if (reader.kind() == LogPayload.TRANSACTION
          && TransactionEnd.how(reader.content()) == TransactionEnd.COMMIT) {
        onCommit(TransactionEnd.id(reader.content()), entry);
      }
    }
    reader.forget();
  }

  private void onCommand(LogEntry entry, int at) {
    CommandSpec spec = table.byId(CommandCodec.id(entry.payload(), at));
    if (commit.equals(spec)) {
      onCommit(transaction(), entry);
    } else if (abort.equals(spec)) {
      pending.remove(transaction());
    } else {
      String command = flushIn(spec, CommandCodec.flags(entry.payload(), at), args);
      if (command == null) {
        return;
      }
      if (!compound.isPart(spec)) {
        onDirect(entry, at, command);
      } else {
        onPart(PartHeader.read(args), entry.group(), command);
      }
    }
  }

  private Transactions.Id transaction() {
    ByteBuffer id = ByteBuffer.wrap(args.array(), args.offset(0), args.length(0));
    return new Transactions.Id(id.getLong(), id.getLong());
  }

  /**
   * The text of the command if it is a flush, or of the first flush that it contains; null if there
   * is none.
   */
  private @Nullable String flushIn(@Nullable CommandSpec spec, int flags, Args of) {
    if (flushAll.equals(spec)) {
      return "FLUSHALL";
    } else if (flushDb.equals(spec)) {
      return "FLUSHDB of database " + (flags >>> CommandCodec.DATABASE_SHIFT);
    } else if (swapDb.equals(spec)) {
      return "SWAPDB";
    } else if (spec == null || !compound.is(spec)) {
      return null;
    }
    String command = null;
    for (int i = compound.firstCommand(of); command == null && i < of.count(); i++) {
      CommandSpec held = compound.command(of, i);
      if (held != null && (!held.hasKeys() || compound.is(held))) {
        command =
            flushIn(
                held, CommandCodec.flags(of.array(), of.offset(i)), CompoundCommand.held(of, i));
      }
    }
    return command;
  }

  /**
   * The time of the current entry. It is never before the previous cut, even if the leader's clock
   * is behind.
   */
  private long time() {
    return Math.max(lastCutTime, reader.stamp() + reader.unixAhead());
  }

  /** Records a flush that was executed without a transaction, as in a cluster with one group. */
  private void onDirect(LogEntry entry, int at, String command) {
    if (found.size() < MARKS_MAX) {
      Cut before = new Cut(time(), true, List.of(new LogMark(entry.group(), entry.index() - 1)));
      // A batch that was sent twice gives two flushes with the same ID; readers use the first.
      found.add(
          new Flush(
              id(reader.session(), reader.seq(), at - reader.start()), command, before, 0, 0, at));
    }
  }

  private void onPart(PartHeader header, int group, String command) {
    Transactions.Id id = new Transactions.Id(header.loop(), header.number());
    Flush.Pending known = pending.get(id);
    if (known == null && (pending.size() + 1L) * header.groups().size() > MARKS_MAX) {
      return;
    }
    List<Integer> prepared = with(known == null ? List.of() : known.prepared(), group);
    pending.put(
        id,
        new Flush.Pending(
            id.loop(),
            id.number(),
            command,
            time(),
            header.groups(),
            prepared,
            known == null ? List.of() : known.beforeCommit()));
  }

  private void onCommit(Transactions.Id id, LogEntry entry) {
    Flush.Pending known = pending.get(id);
    if (known != null
        && known.beforeCommit().stream().noneMatch(mark -> mark.group() == entry.group())) {
      pending.put(
          id,
          new Flush.Pending(
              id.loop(),
              id.number(),
              known.command(),
              known.time(),
              known.groups(),
              known.prepared(),
              with(known.beforeCommit(), new LogMark(entry.group(), entry.index() - 1))));
    }
  }

  private static <T> List<T> with(List<T> list, T added) {
    return Stream.concat(list.stream(), Stream.of(added)).distinct().toList();
  }

  /**
   * Called when all entries up to this consistent cut have been scanned. Completes the pending
   * flushes that have committed in at least one group. A group that has not committed yet still
   * holds the flush's lock. So that group's index in {@code cut} serves as its position before the
   * flush.
   */
  void onCut(Cut cut) {
    lastCutTime = cut.time();
    SortedMap<Integer, Long> indexes = cut.indexes();
    for (Flush.Pending flush : pending.values()) {
      if (!flush.beforeCommit().isEmpty()
          && Set.copyOf(flush.prepared()).containsAll(flush.groups())) {
        SortedMap<Integer, Long> before = new TreeMap<>(indexes);
        before.keySet().retainAll(Set.copyOf(flush.groups()));
        flush.beforeCommit().forEach(mark -> before.put(mark.group(), mark.index()));
        found.add(
            new Flush(
                id(flush.loop(), flush.number(), -1),
                flush.command(),
                Cut.of(flush.time(), true, before),
                flush.loop(),
                flush.number(),
                0));
      }
    }
    pending
        .values()
        .removeIf(
            flush -> !flush.beforeCommit().isEmpty() || cut.time() - flush.time() > PENDING_MILLIS);
  }

  private static String id(long first, long second, long third) {
    byte[] hash =
        Timeline.hash(
            ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(first)
                .putLong(second)
                .putLong(third)
                .array());
    return HexFormat.of().formatHex(hash, 0, 6);
  }

  /** The total number of log positions in the flushes that {@link #take} would return. */
  int marks() {
    return found.stream().mapToInt(flush -> flush.cut().marks().size()).sum();
  }

  /** The flushes that were found since the last call. */
  List<Flush> take() {
    List<Flush> taken = List.copyOf(found);
    found.clear();
    return taken;
  }

  List<Flush.Pending> pending() {
    return List.copyOf(pending.values());
  }
}
