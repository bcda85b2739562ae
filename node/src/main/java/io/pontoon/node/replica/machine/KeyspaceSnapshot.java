package io.pontoon.node.replica.machine;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.SnapshotCursor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * A data group's snapshot as blocks: first the header (version, timestamp, slots, watched keys,
 * sessions) cut into pieces, the bytes of uploads, then the keyspace's own blocks. The first byte
 * of each block tells which it is.
 */
public final class KeyspaceSnapshot implements StateMachine.SnapshotSource {
  private static final byte HEAD = 1;
  private static final byte HEAD_END = 2;
  static final byte KEYS = 3;
  public static final byte UPLOAD = 4;

  /** See {@link SnapshotEntries}. */
  static final byte ENTRY = 5;

  /** Version 1 has so many parts, and each later version one more. */
  private static final int PARTS_OF_FIRST = 3;

  /**
   * Version 2 adds transactions over several groups, 3 the cluster's settings, 4 mailboxes, 5
   * scripts, 6 their clock, 7 prefix rules, 8 size limits and uploads, 9 swapped databases, 10
   * search indexes, 11 the limits of sessions.
   */
  private static final int VERSION_MAX = 11;

  static final int SETTINGS_PART = 4;

  /** The number of the part that holds the prefix rules. */
  static final int RULES_PART = 8;

  static final int UPLOADS_PART = 9;
  static final int DATABASES_PART = 10;
  static final int INDEXES_PART = 11;
  static final int SESSION_LIMITS_PART = 12;

  private static final int PARTS_AT = 1 + 8;
  private static final int PIECE_BYTES = 4 << 20;

  /**
   * The size of a block of keys, some hundred of them: small, since the lane makes a block in one
   * go, and commands wait meanwhile.
   */
  private static final int KEYS_BYTES = 64 << 10;

  private final byte[] head;
  private final SnapshotCursor cursor;
  private final ByteWriter block = new ByteWriter(KEYS_BYTES);
  private final ArrayDeque<Uploads.Content> uploads;
  private int headAt;
  private int uploadAt;

  /** {@code parts}: what there is beside keys and sessions, encoded. */
  KeyspaceSnapshot(
      long stamp,
      List<byte[]> parts,
      byte[] sessions,
      List<Uploads.Content> uploads,
      SnapshotCursor cursor) {
    int length = PARTS_AT + sessions.length;
    for (byte[] part : parts) {
      length = Math.addExact(length, 4 + part.length);
    }
    byte version = (byte) (1 + parts.size() - PARTS_OF_FIRST);
    ByteBuffer whole = ByteBuffer.allocate(length).put(version).putLong(stamp);
    for (byte[] part : parts) {
      whole.putInt(part.length).put(part);
    }
    this.head = whole.put(sessions).array();
    this.uploads = new ArrayDeque<>(uploads);
    this.cursor = cursor;
  }

  /**
   * The parts without empty ones at the end: a state that uses nothing new has the snapshot and the
   * checksum that earlier builds know.
   */
  static List<byte[]> parts(byte[]... all) {
    int count = all.length;
    while (count > PARTS_OF_FIRST && all[count - 1].length == 0) {
      count--;
    }
    return List.of(all).subList(0, count);
  }

  @Override
  public byte[] next() {
    if (headAt < head.length) {
      int length = Math.min(PIECE_BYTES, head.length - headAt);
      byte[] piece =
          prefixed(head, headAt, length, headAt + length == head.length ? HEAD_END : HEAD);
      headAt += length;
      return piece;
    }
    if (!uploads.isEmpty()) {
      return nextOfUpload();
    }
    block.clear();
    if (cursor.next(block, KEYS_BYTES)) {
      return prefixed(block.array(), 0, block.length(), KEYS);
    }
    cursor.close();
    return null;
  }

  private byte[] nextOfUpload() {
    Uploads.Content upload = uploads.element();
    byte[] piece = new byte[1 + Math.min(KEYS_BYTES, upload.length() - uploadAt)];
    piece[0] = UPLOAD;
    upload.read(uploadAt, piece, 1, piece.length - 1);
    uploadAt += piece.length - 1;
    if (uploadAt == upload.length()) {
      uploadAt = 0;
      uploads.remove().release();
    }
    return piece;
  }

  private static byte[] prefixed(byte[] from, int at, int length, byte kind) {
    byte[] piece = new byte[length + 1];
    piece[0] = kind;
    System.arraycopy(from, at, piece, 1, length);
    return piece;
  }

  @Override
  public long heldBytes() {
    return Math.max(cursor.heldBytes(), cursor.ownedBytes());
  }

  @Override
  public void cancel() {
    uploads.forEach(Uploads.Content::release);
    uploads.clear();
    cursor.close();
  }

  /** Loads the blocks of a snapshot. */
  static final class Loader {
    private byte[] head = {};
    private boolean complete;
    private int next;

    /** Takes one block; returns true when it completed the header. */
    boolean block(byte[] block, Keyspace keyspace) {
      switch (block[0]) {
        case HEAD, HEAD_END -> {
          int had = head.length;
          head = Arrays.copyOf(head, had + block.length - 1);
          System.arraycopy(block, 1, head, had, block.length - 1);
          complete = block[0] == HEAD_END;
          if (complete && (head[0] < 1 || head[0] > VERSION_MAX)) {
            throw new IllegalArgumentException(
                "a snapshot of a version that this build does not support");
          }
          return complete;
        }
        case UPLOAD -> {} // only a state machine needs them
        case KEYS -> keyspace.loader().load(block, 1, block.length - 1);
        default ->
            throw new IllegalArgumentException("a snapshot block of unknown kind " + block[0]);
      }
      return false;
    }

    /** Whether the header is complete; every snapshot has one. */
    boolean isComplete() {
      return complete;
    }

    long stamp() {
      return ByteBuffer.wrap(head).getLong(1);
    }

    /** The part of this number, encoded; in their order. No bytes when this version lacks it. */
    byte[] part(int number) {
      if (number >= PARTS_OF_FIRST + head[0] - 1) {
        return new byte[0];
      }
      int at = PARTS_AT;
      for (int i = 0; i < number; i++) {
        at += 4 + ByteBuffer.wrap(head).getInt(at);
      }
      next = at + 4 + ByteBuffer.wrap(head).getInt(at);
      return Arrays.copyOfRange(head, at + 4, next);
    }

    /** The encoded sessions, which follow the last part that was read; drops the header. */
    ByteBuffer sessions() {
      ByteBuffer sessions = ByteBuffer.wrap(head, next, head.length - next);
      head = new byte[0];
      return sessions;
    }
  }
}
