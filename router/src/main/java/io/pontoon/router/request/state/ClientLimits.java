package io.pontoon.router.request.state;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.resp.RespReader;

/**
 * Limits for clients.
 *
 * @param reader limits of the parser of one connection
 * @param pipelineMax commands of one client without a reply, above which its socket is not read
 * @param outputPause unsent reply bytes of one client above which its next commands wait
 * @param outputMax unsent reply bytes above which a client is disconnected
 * @param unsentBytes unsent reply bytes of all clients together
 * @param queryBytes of incomplete or waiting commands, over all clients of a loop
 * @param waitingBytes of commands without a reply, over all clients of a loop, above which no
 *     client's socket is read
 * @param ageNanos age at which a client is disconnected; 0: never
 */
public record ClientLimits(
    RespReader.Limits reader,
    int pipelineMax,
    int outputPause,
    long outputMax,
    long unsentBytes,
    long queryBytes,
    long waitingBytes,
    long ageNanos) {
  /** Longest argument that is parsed: no value in a snapshot may be longer. */
  public static final int ARGUMENT_MAX = 512 << 20;

  /** Bytes below which no setting brings a limit: the command that takes it back must pass. */
  private static final int LOWEST = 64 << 10;

  /**
   * What {@code CONFIG SET} leaves of them. No client can raise one: they are what fits the heap.
   */
  public ClientLimits loweredBy(ClusterSettings settings) {
    String share = settings.text("maxmemory-clients");
    long unsent =
        share.endsWith("%")
            ? settings.number("maxmemory") / 100 * Long.parseLong(share.replace("%", ""))
            : Long.parseLong(share);
    long hardOfNormal =
        Long.parseLong(settings.text("client-output-buffer-limit").split(" ", 3)[1]);
    long buffer = settings.find("client-query-buffer-limit").map(Long::valueOf).orElse(0L);
    return new ClientLimits(
        new RespReader.Limits(
            (int) lower(reader.bulkMax(), settings.number("proto-max-bulk-len")),
            reader.wordsMax(),
            reader.lineMax(),
            (int) lower(reader.bufferMax(), buffer)),
        pipelineMax,
        outputPause,
        lower(outputMax, hardOfNormal),
        lower(unsentBytes, unsent),
        queryBytes,
        waitingBytes,
        ageNanos);
  }

  /** {@code set}: 0 for no limit. */
  private static long lower(long own, long set) {
    return set == 0 ? own : Math.min(own, Math.max(set, LOWEST));
  }
}
