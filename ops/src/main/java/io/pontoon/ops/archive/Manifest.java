package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.ReplaySettings;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The description of a base, which is stored after its pieces. It is durable: components may only
 * be added, at the end.
 *
 * @param anchor the name of the log object after which the entries for this base begin
 * @param loggedBytes as in the anchor's header
 * @param map an encoded cluster map from before the base, without users and settings
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record Manifest(
    String cluster,
    String anchor,
    byte[] anchorHash,
    long loggedBytes,
    byte[] map,
    ReplaySettings settings,
    List<Part> parts) {
  /**
   * One group's snapshot file.
   *
   * @param unixAhead how far Unix time was ahead of the group's time, ms
   * @param hashes the SHA-256 of each piece
   */
  public record Part(
      int group,
      long index,
      long term,
      long unixAhead,
      long keys,
      long size,
      long fingerprint,
      List<byte[]> hashes) {}

  public long bytes() {
    return parts.stream().mapToLong(Part::size).sum();
  }

  public long keys() {
    return parts.stream().mapToLong(Part::keys).sum();
  }
}
