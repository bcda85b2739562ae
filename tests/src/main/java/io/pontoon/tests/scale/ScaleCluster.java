package io.pontoon.tests.scale;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.MapChange;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/**
 * A simulated cluster as {@link ScaleRun} drives it. It has {@link #GROUPS_PER_NODE} groups for
 * each founding node, three replicas of each, and one router loop. Times are simulated nanoseconds.
 */
@NullMarked
public interface ScaleCluster extends AutoCloseable {
  int GROUPS_PER_NODE = 10;
  int ZONES = 3;

  /** The zone of a node. Node IDs start at 1, and zones are assigned round-robin. */
  static String zoneOf(int node) {
    return "zone" + (node - 1) % ZONES;
  }

  long now();

  void run(long nanos);

  /** The newest agreed map. */
  ClusterMap map();

  /** Whether every running node and the router loop have the newest map. */
  boolean isMapEverywhere();

  /** Counts all frames from now on. */
  void countInto(Traffic traffic);

  /** The open connections of a node, inbound and outbound. */
  int sockets(int node);

  /** Asks the meta group for a change. */
  void request(MapChange change);

  /** Starts one more node, which joins. */
  void addNode();

  /** Stops a node permanently. */
  void kill(int node);

  /**
   * Turns heartbeats and other periodic traffic on or off, to save simulation time. An
   * implementation may ignore the call.
   */
  default void periodicTraffic(boolean on) {}

  /** Connects the router loop to every node, as its clients would. */
  void useEveryGroup();

  /**
   * The number of rounds of replica moves so far; empty if this cluster does not move replicas in
   * rounds.
   */
  OptionalInt rounds();

  @Override
  void close();
}
