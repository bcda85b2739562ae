package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Body of {@link Frame#PROBE}: a probe of a link, or its reply.
 *
 * @param number chosen by the sender of the probe, and repeated in the reply; 0 for a message that
 *     only brings reports, and gets no reply
 * @param run distinguishes the runs of the sender's process
 * @param reports the sender's own, and those that it relays
 * @param leaders the nodes that lead data groups, as far as a replying node knows; 0 stands for a
 *     group without a leader
 * @param knowsServedRouter whether a replying node hears a router that is not stranded
 * @param padding makes the message longer than one packet; the reply has as much
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // A wire message, which is never compared.
public record Probe(
    long number,
    long run,
    List<LinkReport> reports,
    List<Integer> leaders,
    boolean knowsServedRouter,
    byte[] padding) {
  public Probe {
    reports = List.copyOf(reports);
    leaders = List.copyOf(leaders);
  }
}
