package io.pontoon.common.protocol;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What the probes of one node or router have found about its links to nodes.
 *
 * @param role whether a node or a router reports
 * @param ageMillis how long the sender has held this report; 0 for its own
 * @param lagMicros how late the reporter's threads run, which lengthens every round trip with it
 * @param muted whether the reporter has moved leaders too often, and must now wait
 * @param stranded whether the reporter is a router that cannot use the leader of some group
 * @param omittedMicros the longest round trip of the good links that are left out; 0 if unknown
 */
@NullMarked
public record LinkReport(
    Hello.Role role,
    long id,
    int ageMillis,
    int lagMicros,
    boolean muted,
    boolean stranded,
    List<Link> links,
    int omittedMicros) {
  /** The state of a link, from the best to the worst. The order is that of the wire. */
  public enum State {
    GOOD,
    /** The round trip is much longer than it was before. */
    SLOW,
    /** The link works now, but has failed repeatedly. */
    UNSTABLE,
    /** Small packets arrive, and large ones do not. */
    DROPS_LARGE,
    UNREACHABLE;

    public boolean isUsable() {
      return this != DROPS_LARGE && this != UNREACHABLE;
    }
  }

  /**
   * The link to one node.
   *
   * @param roundTripMicros the shortest of the last few seconds; 0 if it is not known
   */
  public record Link(int node, State state, int roundTripMicros) {}

  public LinkReport {
    links = List.copyOf(links);
  }

  public boolean isOfRouter() {
    return role == Hello.Role.ROUTER;
  }

  /** The link to a node; a good one if it is not listed. */
  public Link to(int node) {
    for (Link link : links) {
      if (link.node == node) {
        return link;
      }
    }
    return new Link(node, State.GOOD, omittedMicros);
  }

  public boolean hasFault() {
    return stranded || links.stream().anyMatch(link -> link.state != State.GOOD);
  }

  /** This report without its good links, which keeps it short when it is relayed. */
  public LinkReport faults() {
    List<Link> faulty = links.stream().filter(link -> link.state != State.GOOD).toList();
    return new LinkReport(role, id, ageMillis, lagMicros, muted, stranded, faulty, 0);
  }

  /** This report without the good links whose round trips are known to be at most so long. */
  public LinkReport withoutShortLinks(int micros) {
    Map<Boolean, List<Link>> byShort =
        links.stream()
            .collect(
                Collectors.partitioningBy(link ->
                    link.state == State.GOOD
                        && link.roundTripMicros > 0
                        && link.roundTripMicros <= micros));
    int omitted =
        byShort.getOrDefault(true, List.of()).stream()
            .mapToInt(Link::roundTripMicros)
            .max()
            .orElse(0);
    List<Link> kept = byShort.getOrDefault(false, List.of());
    return new LinkReport(role, id, ageMillis, lagMicros, muted, stranded, kept, omitted);
  }

  public LinkReport aged(int millis) {
    return new LinkReport(role, id, millis, lagMicros, muted, stranded, links, omittedMicros);
  }
}
