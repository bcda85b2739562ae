package io.pontoon.node.store;

import io.pontoon.node.store.index.ValueType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Loads the blocks of a snapshot into a keyspace. */
@NullMarked
public final class SnapshotLoader {
  private final Keyspace keyspace;
  private SnapshotFormat.@Nullable Loader loader;

  SnapshotLoader(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Puts the entries of one block of a snapshot into the keyspace. All blocks are loaded in their
   * order into an empty keyspace, then {@link #loadEnded}.
   *
   * @throws IllegalArgumentException when the bytes are not such a block; the keyspace may then
   *     hold part of the block, and must be cleared
   */
  public void load(byte[] block, int offset, int length) {
    load(block, offset, length, Selection.ALL);
  }

  /**
   * Like {@link #load(byte[], int, int)}. The {@code selection} must be the same for all blocks.
   */
  public void load(byte[] block, int offset, int length, Selection selection) {
    if (loader == null) {
      loader = new SnapshotFormat.Loader(keyspace, selection);
    }
    loader.load(block, offset, length);
  }

  public void load(byte[] block) {
    load(block, 0, block.length);
  }

  /**
   * Ends the load, after the last block.
   *
   * @throws IllegalArgumentException when the blocks ended within a value
   */
  public void loadEnded() {
    boolean torn = loader != null && loader.midValue();
    loader = null;
    if (torn) {
      throw new IllegalArgumentException("damaged snapshot: its last value is incomplete");
    }
  }

  /** Chooses which entries of a snapshot are loaded, for callers that cannot hold them all. */
  public interface Selection {
    Selection ALL =
        new Selection() {
          @Override
          public boolean takes(ValueType type, int slot, boolean paged, int length) {
            return true;
          }

          @Override
          public void loaded(ValueType type, byte[] name, int offset, int length) {
            // By default, every loaded entry is kept.
          }
        };

    /**
     * Whether an entry is loaded.
     *
     * @param paged whether it is a key whose value may be stored in pages, which are entries of the
     *     same slot
     * @param length the length of the entry's own value
     */
    boolean takes(ValueType type, int slot, boolean paged, int length);

    /** Called when an entry has been loaded completely. The callback may remove it. */
    void loaded(ValueType type, byte[] name, int offset, int length);
  }
}
