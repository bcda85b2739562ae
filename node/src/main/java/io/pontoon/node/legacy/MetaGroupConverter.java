package io.pontoon.node.legacy;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.replica.batch.ConvertedEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Converts the meta group, whose snapshot and entries hold cluster maps. */
@NullMarked
record MetaGroupConverter(LegacyMaps maps) implements GroupConverter {
  /** The meta group's snapshot, in the form that {@code MetaStateMachine} reads. */
  private record Snapshot(long stamp, List<ClusterMap> map) {}

  /**
   * Converts the snapshot's only block: a version byte, the timestamp, and the map if there is one.
   */
  @Override
  public List<byte[]> block(byte[] block) {
    byte[] map = Arrays.copyOfRange(block, 1 + Long.BYTES, block.length);
    long stamp = ByteBuffer.wrap(block).getLong(1);
    return List.of(
        MessageCodec.encode(
            new Snapshot(stamp, map.length == 0 ? List.of() : List.of(maps.map(map)))));
  }

  @Override
  public byte[] entry(long index, byte[] payload) {
    LegacyEntry entry = new LegacyEntry(payload);
    ConvertedEntry converted = new ConvertedEntry();
    for (LegacyEntry.Section section : entry.sections) {
      if (section.kind() == LegacyEntry.Kind.MAP) {
        converted.add(maps.map(section.bytes()));
      } else if (section.kind() == LegacyEntry.Kind.MAP_PATCH) {
        converted.add(LegacyMaps.patch(section.content()));
      }
    }
    return converted.finish(entry.stamp, entry.seed);
  }
}
