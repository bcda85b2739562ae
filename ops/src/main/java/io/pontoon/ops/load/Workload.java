package io.pontoon.ops.load;

import io.pontoon.ops.client.Endpoint;
import org.jspecify.annotations.NullMarked;

/**
 * What a benchmark sends, and where.
 *
 * @param keys the number of keys, named {@code keyPrefix} and a number
 * @param scanLimit the {@code COUNT} of each {@code SCAN}
 */
@NullMarked
public record Workload(
    Endpoint server,
    int timeoutMillis,
    int clients,
    String keyPrefix,
    int keys,
    int valueBytes,
    String scanPrefix,
    int scanLimit) {
  /** One kind of request. */
  public enum Operation {
    SET,
    GET,
    SCAN
  }
}
