package io.pontoon.common.protocol;

/**
 * The first frame on a link.
 *
 * @param role what the speaker is
 * @param id a node's id; of a router any number that tells routers apart
 * @param cluster the cluster's name; a peer of another cluster is refused
 * @param store the id of a node's data directory, by which the others tell it from another one
 *     under its name; of a router, the ID of the node in whose process it runs, or 0
 */
public record Hello(Role role, long id, String cluster, long store) {
  /** What a peer is. The order is that of the wire. */
  public enum Role {
    NODE,
    ROUTER,
    /** A node on its probe connection. Since cluster version 11. */
    NODE_PROBES,
    /** A router on its probe connection. Since cluster version 11. */
    ROUTER_PROBES;

    /** The kind of process that has this role: {@link #NODE} or {@link #ROUTER}. */
    public Role process() {
      return this == NODE || this == NODE_PROBES ? NODE : ROUTER;
    }
  }

  /** The greeting of the same process on a probe connection. */
  public Hello ofProbes() {
    Role probes = role.process() == Role.NODE ? Role.NODE_PROBES : Role.ROUTER_PROBES;
    return new Hello(probes, id, cluster, store);
  }

  /** The process that probes for this router: its node, if it runs in one, or else itself. */
  public Hello prober() {
    return store == 0 ? this : new Hello(Role.NODE, store, cluster);
  }

  public boolean isOfProbes() {
    return role != role.process();
  }

  /** The greeting of who has no data directory. */
  public Hello(Role role, long id, String cluster) {
    this(role, id, cluster, 0);
  }
}
