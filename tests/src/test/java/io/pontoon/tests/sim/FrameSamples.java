package io.pontoon.tests.sim;

import io.pontoon.common.protocol.Frame;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.run.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Frames as real nodes and routers send them, picked up in a simulated world. */
public final class FrameSamples {
  private static final int OF_A_KIND = 24;

  private FrameSamples() {}

  /** Kind and body of some frames of each kind that occurs; those of one kind differ in length. */
  public static List<byte[]> ofWorld(long seed, Settings settings) {
    Map<Byte, Map<Integer, byte[]>> byKind = new TreeMap<>();
    Simulation.run(
        Plan.draw(seed, settings),
        false,
        clients -> clients.world().network().tap(packet -> keep(packet, byKind)));
    List<byte[]> samples = new ArrayList<>();
    byKind.values().forEach(byLength -> samples.addAll(byLength.values()));
    return samples;
  }

  private static void keep(SimConnection.Packet packet, Map<Byte, Map<Integer, byte[]>> byKind) {
    if (packet.bytes() != null) {
      Map<Integer, byte[]> byLength = byKind.computeIfAbsent(packet.kind(), k -> new TreeMap<>());
      if (byLength.size() < OF_A_KIND) {
        byLength.computeIfAbsent(
            packet.length(),
            length -> Arrays.copyOfRange(packet.bytes(), Frame.HEADER - 1, length));
      }
    }
  }
}
