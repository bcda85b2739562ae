package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.EntryFragment;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A complete entry of a group's log. Raft's internal entries have an empty payload. */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record LogEntry(int group, long index, long term, byte[] payload) {
  /**
   * A checksum of the term and the payload, which distinguishes this entry from one at the same
   * index in another history.
   */
  public long checksum() {
    CRC32C crc = new CRC32C();
    crc.update(payload);
    return term << Integer.SIZE | crc.getValue();
  }

  /** Reassembles consecutive entries from their fragments. */
  public static final class Assembler {
    private @Nullable LogEntry partial;
    private int filled;

    /** The offset at which the next fragment is expected. */
    public int offset() {
      return filled;
    }

    /**
     * Passes on the entry that this fragment completes, if any. A fragment that begins an entry
     * replaces an unfinished one, which an archiver leaves behind when it stops.
     *
     * @throws IllegalArgumentException if it neither begins nor continues an entry
     */
    public void add(EntryFragment fragment, Consumer<LogEntry> then) {
      LogEntry entry = partial;
      if (fragment.offset() == 0) {
        entry =
            new LogEntry(
                fragment.group(), fragment.index(), fragment.term(), new byte[fragment.total()]);
      } else if (entry == null
          || entry.group != fragment.group()
          || entry.index != fragment.index()
          || entry.payload.length != fragment.total()
          || filled != fragment.offset()) {
        throw new IllegalArgumentException(
            "a part of entry "
                + fragment.index()
                + " of group "
                + fragment.group()
                + " is missing");
      }
      fragment.bytes().get(0, entry.payload, fragment.offset(), fragment.bytes().remaining());
      boolean whole = fragment.end() == fragment.total();
      partial = whole ? null : entry;
      filled = whole ? 0 : fragment.end();
      if (whole) {
        then.accept(entry);
      }
    }
  }
}
