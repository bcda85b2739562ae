package io.pontoon.common.protocol;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the probes of one node or router have found about its links to nodes.
 *
 * @param role whether a node or a router reports
 * @param ageMillis how long the sender has held this report; 0 for its own
 * @param lagMicros how late the reporter's threads run, which lengthens every round trip with it
 * @param muted whether the reporter has moved leaders too often, and must now wait
 * @param stranded whether the reporter is a router that cannot use the leader of some group
 */
@NullMarked
public record LinkReport(
    Hello.Role role,
    long id,
    int ageMillis,
    int lagMicros,
    boolean muted,
    boolean stranded,
    List<Link> links) {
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

  /** The link to a node; a good one without a round trip if the reporter does not probe it. */
  public Link to(int node) {
    for (Link link : links) {
      if (link.node == node) {
        return link;
      }
    }
    return new Link(node, State.GOOD, 0);
  }

  public boolean hasFault() {
    return stranded || links.stream().anyMatch(link -> link.state != State.GOOD);
  }

  /** This report without its good links, which keeps it short when it is relayed. */
  public LinkReport faults() {
    List<Link> faulty = links.stream().filter(link -> link.state != State.GOOD).toList();
    return new LinkReport(role, id, ageMillis, lagMicros, muted, stranded, faulty);
  }

  public LinkReport aged(int millis) {
    return new LinkReport(role, id, millis, lagMicros, muted, stranded, links);
  }
}
