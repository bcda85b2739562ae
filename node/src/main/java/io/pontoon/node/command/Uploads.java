package io.pontoon.node.command;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.store.memory.NativeBytes;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Commands that reach a group in pieces, one log entry each; see {@link UploadHeader}. They are
 * stored outside the heap and have no effect until one entry executes the whole command. Part of
 * the group's replicated state.
 *
 * <p>An upload is freed when it has been executed, when its router drops it, or when no piece has
 * come for a while. A command that waits for a lock, or that is a prepared part of a transaction,
 * is kept here, and the waiting command or the part holds only a short reference to it.
 */
@NullMarked
public final class Uploads {
  /** An upload that gets no new piece for this long is abandoned, in ms of log time. */
  public static final long IDLE_MILLIS = 15_000;

  private static final int COUNT_MAX = 1_000;

  /** The reply to a piece that belongs to an unknown upload. */
  private static final int UNKNOWN = -1;

  private static final String TOO_MANY =
      "BUSY large commands under way take half of memory.max; not executed, try again";

  /** One uploaded command. Its first {@link #filled} bytes never change. */
  static final class Upload {
    final long id;
    final NativeBytes bytes;
    int filled;
    long usedAt;

    /**
     * A short {@code run_upload} command that refers to this upload, in encoded form. It is set
     * while a waiting command or a prepared transaction part needs the upload. Otherwise it is
     * empty.
     */
    byte[] reference = {};

    /** The id under which the uploaded command waits for locks; 0 if it is not waiting. */
    long waiting;

    Upload(long id, int length) {
      this.id = id;
      this.bytes = new NativeBytes(length);
    }
  }

  /** The first {@code length} bytes of an upload, for a snapshot, which must release them. */
  public static final class Content {
    private final NativeBytes bytes;
    private final int length;

    /**
     * A copy of the upload's first bytes. A SET may overwrite the original bytes while the snapshot
     * is being written, so the snapshot reads this copy; see {@link NativeBytes#HEAD}.
     */
    private final byte[] head;

    private Content(NativeBytes bytes, int length) {
      this.bytes = bytes.retain();
      this.length = length;
      this.head = new byte[Math.min(length, NativeBytes.HEAD)];
      bytes.read(0, head, 0, head.length);
    }

    public int length() {
      return length;
    }

    public void read(int at, byte[] to, int offset, int count) {
      bytes.read(at, to, offset, count);
      if (at < head.length) {
        System.arraycopy(head, at, to, offset, Math.min(count, head.length - at));
      }
    }

    public void release() {
      bytes.release();
    }
  }

  private final Map<Long, Upload> uploads = new LinkedHashMap<>();
  private SizeLimits limits = SizeLimits.NONE;
  private long bytes;
  private long allowed = Long.MAX_VALUE;

  /** The bytes that each upload still lacks while a snapshot is loaded, in loading order. */
  private final Map<Upload, Integer> loading = new LinkedHashMap<>();

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("upload"), x -> x.large().uploads().add(x));
    binder.bind(
        table.internal("drop_upload"),
        x -> {
          x.large().uploads().drop(id(x.args));
          x.reply.ok();
        });
    // The state machine normally replaces run_upload with the uploaded command. This handler runs
    // only if the upload no longer exists.
    binder.bind(
        table.internal("run_upload"),
        x -> x.reply.error("TRYAGAIN the pieces of a large command have expired; not executed"));
  }

  /** The upload id in argument 0. */
  static long id(Args args) {
    return ByteBuffer.wrap(args.array()).getLong(args.offset(0));
  }

  public SizeLimits limits() {
    return limits;
  }

  public void limits(SizeLimits changed) {
    limits = changed;
  }

  /**
   * Lowers the limit on the total size of all uploads to {@code bytes}. The state machine lifts
   * this lower limit again at the end of each log entry.
   */
  public void allow(long bytes) {
    allowed = bytes;
  }

  /** The total size of all uploads, including the pieces that have not arrived yet. */
  public long bytes() {
    return bytes;
  }

  /**
   * Appends a piece if it is the next one, and replies with the number of bytes received so far.
   */
  private void add(Execution x) {
    UploadHeader header = UploadHeader.read(x.args);
    Upload upload = uploads.get(header.id());
    if (upload == null && header.offset() == 0) {
      String refusal = refusal(header, x);
      if (refusal != null) {
        x.reply.error(refusal);
        return;
      }
      upload = put(header.id(), header.length());
    }
    if (upload == null || upload.bytes.length() != header.length()) {
      x.reply.integer(UNKNOWN);
      return;
    }
    if (header.offset() == upload.filled) {
      x.keyspace.memory().beforeGrowth(x.args.length(1));
      upload.bytes.write(upload.filled, x.args.array(), x.args.offset(1), x.args.length(1));
      upload.filled += x.args.length(1);
    }
    upload.usedAt = x.now;
    x.reply.integer(upload.filled);
  }

  private @Nullable String refusal(UploadHeader header, Execution x) {
    if (limits.isNone()) {
      return "TRYAGAIN the group is not ready for large commands yet; not executed";
    }
    if (header.length() > limits.uploadsMax()) {
      return "OOM the command is larger than half of the nodes' memory.max ("
          + limits.uploadsMax()
          + " bytes); not executed";
    }
    String tooLarge = x.large().refusal(header, CommandCodec.id(x.args.array(), x.args.offset(1)));
    if (tooLarge != null) {
      return tooLarge;
    }
    boolean full =
        bytes + header.length() > Math.min(limits.uploadsMax(), allowed)
            || uploads.size() >= COUNT_MAX;
    return full ? TOO_MANY : null;
  }

  private Upload put(long id, int length) {
    Upload upload = new Upload(id, length);
    uploads.put(id, upload);
    bytes += length;
    return upload;
  }

  /** Returns the upload if all its pieces have arrived, and otherwise null. */
  @Nullable Upload complete(long id) {
    Upload upload = uploads.get(id);
    return upload != null && upload.filled == upload.bytes.length() ? upload : null;
  }

  /** Frees an upload, unless a waiting command or a prepared transaction part refers to it. */
  void drop(long id) {
    Upload upload = uploads.get(id);
    if (upload != null && upload.reference.length == 0) {
      remove(upload);
    }
  }

  private void remove(Upload upload) {
    uploads.remove(upload.id);
    bytes -= upload.bytes.length();
    upload.bytes.release();
  }

  /** Whether {@link #expire} would free an abandoned upload at log time {@code now}. */
  public boolean hasAbandoned(long now) {
    return !uploads.isEmpty() && uploads.values().stream().anyMatch(each -> isIdle(each, now));
  }

  private static boolean isIdle(Upload upload, long now) {
    return upload.reference.length == 0 && now - upload.usedAt >= IDLE_MILLIS;
  }

  /** Frees the uploads that are abandoned or no longer referenced. Called after each entry. */
  public void expire(long now, Transactions transactions, BlockedCommands blocked) {
    if (uploads.isEmpty()) {
      return;
    }
    for (Upload upload : List.copyOf(uploads.values())) {
      if (isIdle(upload, now)
          || (upload.reference.length > 0 && !isReferred(upload, transactions, blocked))) {
        remove(upload);
      }
    }
  }

  private static boolean isReferred(
      Upload upload, Transactions transactions, BlockedCommands blocked) {
    BlockedCommands.Command waiting = upload.waiting == 0 ? null : blocked.find(upload.waiting);
    return (waiting != null && waiting.reply() == null)
        || transactions.parts().stream()
            .anyMatch(part -> Arrays.equals(part.command(), upload.reference));
  }

  /**
   * Encodes the state except for the uploads' content, for snapshots and digests. The result is
   * empty until limits have been set.
   */
  public byte[] write() {
    if (limits.isNone()) {
      return new byte[0];
    }
    int size = SizeLimits.BYTES;
    for (Upload upload : uploads.values()) {
      size += 3 * Long.BYTES + 3 * Integer.BYTES + upload.reference.length;
    }
    ByteBuffer to = ByteBuffer.allocate(size).put(limits.encode());
    for (Upload upload : uploads.values()) {
      to.putLong(upload.id).putInt(upload.bytes.length()).putInt(upload.filled);
      to.putLong(upload.usedAt).putLong(upload.waiting);
      to.putInt(upload.reference.length).put(upload.reference);
    }
    return to.array();
  }

  /** The bytes that {@link #write} leaves out, in the order in which {@link #load} takes them. */
  public List<Content> contents() {
    List<Content> contents = new ArrayList<>();
    uploads.values().forEach(each -> contents.add(new Content(each.bytes, each.filled)));
    return contents;
  }

  /**
   * Replaces the state with what {@link #write} encoded. The caller must then call {@link #load}.
   */
  public void read(byte[] encoded) {
    clear();
    ByteBuffer from = ByteBuffer.wrap(encoded);
    limits = from.hasRemaining() ? SizeLimits.read(from) : SizeLimits.NONE;
    while (from.hasRemaining()) {
      Upload upload = put(from.getLong(), from.getInt());
      loading.put(upload, from.getInt());
      upload.usedAt = from.getLong();
      upload.waiting = from.getLong();
      upload.reference = new byte[from.getInt()];
      from.get(upload.reference);
    }
  }

  /**
   * Loads the next bytes of the {@link #contents}, which must belong to one upload.
   *
   * @throws IllegalArgumentException if no upload is missing that many bytes
   */
  public void load(byte[] from, int offset, int count) {
    Upload upload = loading.keySet().stream().findFirst().orElse(null);
    int missing = upload == null ? 0 : loading.getOrDefault(upload, 0);
    if (upload == null || count > missing) {
      throw new IllegalArgumentException("damaged snapshot: a piece belongs to no upload");
    }
    upload.bytes.write(upload.filled, from, offset, count);
    upload.filled += count;
    if (count == missing) {
      loading.remove(upload);
    } else {
      loading.put(upload, missing - count);
    }
  }

  /**
   * Whether {@link #load} has received the entire content of every upload that {@link #read} has
   * decoded.
   */
  public boolean isLoaded() {
    return loading.isEmpty();
  }

  /** Frees all uploads. */
  public void clear() {
    loading.clear();
    List.copyOf(uploads.values()).forEach(this::remove);
  }
}
