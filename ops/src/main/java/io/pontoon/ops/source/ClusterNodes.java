package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.ring.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A Redis Cluster as one of its nodes describes it in {@code CLUSTER NODES}.
 *
 * @param isMigrating whether the answering node is moving a slot
 */
@NullMarked
public record ClusterNodes(List<Node> nodes, boolean isMigrating) {
  private static final int FIRST_SLOT_FIELD = 8;

  /**
   * One node.
   *
   * @param masterId the ID of the node that it replicates, or its own ID if it is a master
   */
  public record Node(String id, HostPort place, String masterId, boolean hasFailed, BitSet slots) {
    public boolean isMaster() {
      return masterId.equals(id);
    }
  }

  /**
   * Parses the reply.
   *
   * @param asked the address at which the answering node was reached
   * @param byName whether announced host names are preferred, as certificates need
   */
  static ClusterNodes parse(String text, HostPort asked, boolean byName) {
    List<Node> nodes = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields.length < FIRST_SLOT_FIELD || fields[2].contains("handshake")) {
        continue;
      }
      List<String> flags = List.of(fields[2].split(",", -1));
      HostPort place = flags.contains("myself") ? asked : place(fields[1], asked, byName);
      String master = flags.contains("master") ? fields[0] : fields[3];
      boolean hasFailed = flags.contains("fail") || flags.contains("noaddr");
      nodes.add(new Node(fields[0], place, master, hasFailed, slots(fields)));
    }
    nodes.sort(Comparator.comparing(Node::id));
    return new ClusterNodes(List.copyOf(nodes), text.contains("->-") || text.contains("-<-"));
  }

  /** Parses an address of the form {@code ip:port@bus-port[,hostname[,key=value]...]}. */
  private static HostPort place(String address, HostPort asked, boolean byName) {
    String[] parts = address.split(",", -1);
    String own = parts[0].replaceFirst("@.*", "");
    int colon = own.lastIndexOf(':');
    int port = Integer.parseInt(own.substring(colon + 1));
    boolean hasName = parts.length > 1 && !parts[1].isEmpty();
    String host = byName && hasName ? parts[1] : own.substring(0, colon);
    return new HostPort(host.isEmpty() ? asked.host() : host, Math.max(1, port));
  }

  private static BitSet slots(String[] fields) {
    BitSet slots = new BitSet();
    for (int i = FIRST_SLOT_FIELD; i < fields.length; i++) {
      if (fields[i].matches("[0-9]+(-[0-9]+)?")) {
        String[] ends = fields[i].split("-", -1);
        slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
      }
    }
    return slots;
  }

  /**
   * The masters that may hold keys. This includes masters without slots, which may be receiving
   * their first slot.
   */
  public List<Node> masters() {
    return nodes.stream()
        .filter(node -> node.isMaster() && !(node.hasFailed && node.slots.isEmpty()))
        .toList();
  }

  /** Slots that have no master. */
  public int unassignedSlots() {
    BitSet assigned = new BitSet();
    masters().forEach(master -> assigned.or(master.slots));
    return Slots.COUNT - assigned.cardinality();
  }

  /** The ids of a master and its replicas. */
  public Set<String> shardOf(Node master) {
    return nodes.stream()
        .filter(node -> node.masterId.equals(master.id))
        .map(Node::id)
        .collect(Collectors.toUnmodifiableSet());
  }
}
