package io.pontoon.node.lane.archive;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.archive.ArchiveReply;
import io.pontoon.common.protocol.archive.ArchiveReply.Status;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.LogRange;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends committed entries to the archiver, from memory if they are still there. */
@NullMarked
final class LogReads {
  /** The size of a reply. It is small, because replies to clients share the connection. */
  private static final int REPLY_BYTES = 512 << 10;

  /**
   * The size of one fragment of a very large entry. It is larger than {@link #REPLY_BYTES}, because
   * the entire entry must be read for each fragment.
   */
  private static final int FRAGMENT_BYTES = 4 << 20;

  private static final int DISK_READS_MAX = 4;

  private final ArchiveLane lane;
  private int diskReads;

  LogReads(ArchiveLane lane) {
    this.lane = lane;
  }

  void read(@Nullable Replica replica, LogRange range, PeerChannel router, long id) {
    if (replica == null || replica.isHalted()) {
      refuse(router, id, Status.GONE);
      return;
    }
    lane.prepare(replica);
    replica.catchUp();
    long last = Math.min(range.last(), replica.appliedIndex());
    if (range.first() < 1 || range.first() > last || diskReads >= DISK_READS_MAX) {
      refuse(router, id, Status.FAILED);
      return;
    }
    List<Entry> entries = inMemory(replica, range.first(), last);
    if (!entries.isEmpty()) {
      send(router, id, range, entries);
      return;
    }
    // A released entry may still be on disk, and may be an uncommitted one that an installed
    // snapshot has replaced. So do not read it.
    if (replica.snapshots().retention().isReleased(range.first())) {
      refuse(router, id, Status.GONE);
      return;
    }
    diskReads++;
    lane.readLog(
        new LogRange(range.group(), range.first(), Math.min(last, replica.firstIndex() - 1), 0),
        REPLY_BYTES,
        read -> {
          diskReads--;
          send(router, id, range, read);
        });
  }

  private static List<Entry> inMemory(Replica replica, long first, long last) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (long index = first; index <= last && bytes < REPLY_BYTES; index++) {
      Entry entry = replica.entry(index);
      if (entry == null) {
        break;
      }
      entries.add(entry);
      bytes += entry.cost();
    }
    return entries;
  }

  private static void send(PeerChannel router, long id, LogRange range, List<Entry> entries) {
    if (entries.isEmpty()) {
      refuse(router, id, Status.GONE);
      return;
    }
    ByteWriter to =
        new ByteWriter(
            (int) Math.min(FRAGMENT_BYTES, entries.stream().mapToLong(Entry::cost).sum()));
    for (Entry entry : entries) {
      byte[] payload = entry.kind() == Entry.Kind.COMMANDS ? entry.payload() : new byte[0];
      int offset =
          entry.index() == range.first() ? Math.clamp(range.offset(), 0, payload.length) : 0;
      EntryFragment.of(range.group(), entry.index(), entry.term(), payload, offset, FRAGMENT_BYTES)
          .write(to);
    }
    LaneArchive.send(router, ArchiveReply.ofRead(id, Status.DONE, to.toBytes()));
  }

  private static void refuse(PeerChannel router, long id, Status status) {
    LaneArchive.send(router, ArchiveReply.ofRead(id, status, new byte[0]));
  }
}
