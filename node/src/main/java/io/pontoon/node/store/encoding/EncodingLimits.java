package io.pontoon.node.store.encoding;

import io.pontoon.common.command.option.ClusterSettings;

/**
 * Up to which sizes values have Redis's compact encodings, by the options of these names. A value
 * goes by them when it is next written.
 *
 * @param listSize elements of a list, or when negative its bytes: -1 is 4 KiB, up to -5 for 64 KiB
 * @param streamNodeEntries a stream that need not be trimmed exactly loses so many at a time
 * @param streamNodeBytes it loses fewer if they would take more bytes than this in Redis
 */
public record EncodingLimits(
    Listpack hash,
    Listpack set,
    Listpack sortedSet,
    int intsetEntries,
    int listSize,
    int streamNodeEntries,
    int streamNodeBytes,
    int hllSparseBytes) {
  /**
   * Whatever the settings say: a compact value lies in one cell, and each change may copy all of
   * it.
   */
  private static final int ENTRIES_MAX = 16_384;

  private static final int BYTES_MAX = 256 << 10;

  /** A sparse HyperLogLog gains nothing beyond the length of a dense one. */
  private static final int SPARSE_MAX = 16_000;

  /** Redis's bound on a stream's node, which also applies if the option is 0. */
  private static final int NODE_BYTES_MAX = 1 << 30;

  public static final EncodingLimits DEFAULTS = of(ClusterSettings.DEFAULTS);

  /** The most entries of a listpack, and the most bytes of each. */
  public record Listpack(int entries, int value) {
    public boolean holds(int count, int longest, int bytes) {
      return count <= entries && longest <= value && bytes <= BYTES_MAX;
    }
  }

  public static EncodingLimits of(ClusterSettings settings) {
    long nodeEntries = settings.number("stream-node-max-entries");
    long nodeBytes = settings.number("stream-node-max-bytes");
    return new EncodingLimits(
        listpack(settings, "hash"),
        listpack(settings, "set"),
        listpack(settings, "zset"),
        Math.clamp(settings.number("set-max-intset-entries"), 0, ENTRIES_MAX),
        (int) settings.number("list-max-listpack-size"),
        nodeEntries == 0 ? DEFAULTS.streamNodeEntries : Math.clamp(nodeEntries, 1, ENTRIES_MAX),
        nodeBytes == 0 ? NODE_BYTES_MAX : Math.clamp(nodeBytes, 1, NODE_BYTES_MAX),
        Math.clamp(settings.number("hll-sparse-max-bytes"), 0, SPARSE_MAX));
  }

  private static Listpack listpack(ClusterSettings settings, String type) {
    return new Listpack(
        Math.clamp(settings.number(type + "-max-listpack-entries"), 0, ENTRIES_MAX),
        Math.clamp(settings.number(type + "-max-listpack-value"), 0, BYTES_MAX));
  }
}
