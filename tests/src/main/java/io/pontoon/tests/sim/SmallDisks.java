package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.server.NodeCore;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a full cluster has a way out, whatever a world has left in it. The nodes get small
 * disks and small memory, and are filled until they refuse writes. Then all of them restart, and
 * deleting the keys must make every group writable, on the same disks.
 */
@NullMarked
public final class SmallDisks {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** Elections, snapshots and their transfers, with the longest timeouts that a plan draws. */
  private static final long PATIENCE_NANOS = 60 * SECOND;

  private static final int CLIENT = 9_600;
  private static final int ROUNDS_MAX = 3_000;
  private static final int COMMANDS_OF_ROUND = 8;

  /** The rounds in a row without a new key, after which the cluster counts as full. */
  private static final int REFUSED_ROUNDS = 6;

  /** The snapshot of a group without keys, which is mostly its table of slots. */
  private static final long EMPTY_SNAPSHOT_BYTES = 145 << 10;

  private static final int COLLECTIONS = 4;
  private static final int DELETED_AT_ONCE = 200;

  private final SimWorld world;
  private final SimRandom random;
  private final SimClient client;
  private final List<String> acknowledged = new ArrayList<>();
  private int written;

  public SmallDisks(SimWorld world, Work work) {
    this.world = world;
    this.random = world.chance().stream("small disks");
    this.client = new SimClient(world, CLIENT, work, 0, 0);
    client.rest();
  }

  /** Other clients must have left. The disks are unbounded again afterwards. */
  public void check() {
    stopEviction();
    shrink();
    fill();
    world.say(() -> "the cluster is full, and restarts");
    world.nodes().forEach(node -> node.restartWith(config -> config));
    for (int from = 0; from < acknowledged.size(); from += DELETED_AT_ONCE) {
      List<String> keys = slice(from);
      Reply found = insist("EXISTS " + String.join(" ", keys));
      if (!found.text().equals(Integer.toString(keys.size()))) {
        throw new SimFailure("lost write", "a full cluster has " + found + " of " + keys);
      }
    }
    deleteAll();
    world.nodes().forEach(SmallDisks::fitEmptyGroups);
    for (GroupInfo group : world.watch().map().groups()) {
      String key = world.keyOf(group.id());
      if (key != null) {
        insist("SET " + key + " 0");
      }
    }
    client.hangUp();
    world.nodes().forEach(node -> node.disk().resize(Long.MAX_VALUE));
  }

  /** A memory fault may have left a policy with which the cluster evicts and never refuses. */
  private void stopEviction() {
    ClusterMap map = world.newestMap();
    if (map != null && map.settings().find("maxmemory-policy").isPresent()) {
      insist("CONFIG SET maxmemory-policy noeviction");
    }
  }

  private List<String> slice(int from) {
    return acknowledged.subList(from, Math.min(acknowledged.size(), from + DELETED_AT_ONCE));
  }

  /** Replicas may move, so each node gets room for the data of the largest one. */
  private void shrink() {
    long data = world.nodes().stream().mapToLong(SmallDisks::dataBytes).max().orElse(0);
    long room = random.magnitude(768 << 10, 3 << 20);
    boolean areAlike = random.chance(0.6);
    for (SimNode node : world.nodes()) {
      long disk = node.disk().used() + 5 * data + room + (areAlike ? 0 : random.between(0, room));
      boolean isTiered = random.chance(0.8);
      long memory = 2 * data + random.magnitude(256 << 10, isTiered ? 512 << 10 : 4 << 20);
      world.say(() -> node + " gets a disk of " + disk + " bytes, and memory.max " + memory);
      node.disk().resize(disk);
      node.tiering().keepMemory();
      node.restartWith(config ->
          config
              .with(NodeConfig.MEMORY_MAX, memory)
              .with(NodeConfig.TIERING_DATA_MAX, isTiered ? 20 * memory : 0));
    }
  }

  /**
   * With so little memory, the cluster may split into dozens of groups while it fills. No deletion
   * shrinks their empty snapshots, so a disk that these alone would half fill is enlarged.
   */
  private static void fitEmptyGroups(SimNode node) {
    NodeCore core = node.core();
    long replicas =
        core == null
            ? 0
            : core.lanes().all().stream().mapToLong(lane -> lane.report().groups()).sum();
    if (2 * replicas * EMPTY_SNAPSHOT_BYTES > node.disk().totalBytes()) {
      node.disk().resize(2 * replicas * EMPTY_SNAPSHOT_BYTES);
    }
  }

  private static long dataBytes(SimNode node) {
    NodeCore core = node.core();
    return core == null
        ? 0
        : core.lanes().all().stream().mapToLong(lane -> lane.report().dataBytes()).sum();
  }

  private void fill() {
    int refused = 0;
    for (int round = 0; refused < REFUSED_ROUNDS; round++) {
      if (round == ROUNDS_MAX) {
        throw new SimFailure("never full", acknowledged.size() + " keys fit the small disks");
      }
      disturb();
      String key = "~full" + written++;
      List<String> lines = new ArrayList<>(List.of("SET " + key + " " + value()));
      while (lines.size() < COMMANDS_OF_ROUND) {
        lines.addAll(anyWrite());
      }
      Reply reply = ask(lines);
      if (reply != null && !reply.isError()) {
        acknowledged.add(key);
        refused = 0;
      } else if (reply != null && (reply.isOutOfMemory() || reply.text().startsWith("MISCONF"))) {
        refused++;
        world.until(world.time() + 200 * MILLI);
      }
    }
  }

  private void disturb() {
    if (random.chance(0.02)) {
      random.pick(world.nodes()).restartWith(config -> config);
    } else if (random.chance(0.1) && world.watch().hasMap()) {
      ClusterMap map = world.watch().map();
      int slot = map.slotOf(collection("list").getBytes(StandardCharsets.US_ASCII));
      int to = random.pick(map.groups()).id();
      if (to != GroupInfo.META && to != map.slots().of(slot)) {
        world.nemesis().request(new MapChange.Depart(slot, map.slots().of(slot), to));
      }
    }
  }

  private String value() {
    return "v".repeat((int) random.magnitude(100, 8_000));
  }

  private String collection(String kind) {
    return "~" + kind + random.below(COLLECTIONS);
  }

  private List<String> anyWrite() {
    String list = collection("list");
    String push = "RPUSH " + list + " " + value();
    return switch (random.below(12)) {
      case 0 -> List.of("LPOP " + list);
      case 1 -> List.of("LMOVE " + list + " " + collection("list") + " LEFT RIGHT");
      case 2 -> List.of("RENAME " + list + " " + collection("list"));
      case 3 -> List.of("COPY " + list + " " + collection("copy") + " REPLACE");
      case 4 -> List.of("MULTI", push, "SET " + collection("string") + " " + value(), "EXEC");
      case 5 ->
          List.of("EVAL return(redis.call('rpush',KEYS[1],ARGV[1])) 1 " + list + " " + value());
      case 6 -> List.of("XADD " + collection("stream") + " * field " + value());
      case 7, 8 -> List.of("HSET " + collection("hash") + " f" + written++ + " " + value());
      default -> List.of(push);
    };
  }

  private void deleteAll() {
    if (random.chance(0.5)) {
      for (int from = 0; from < acknowledged.size(); from += DELETED_AT_ONCE) {
        insist("DEL " + String.join(" ", slice(from)));
      }
      for (int i = 0; i < COLLECTIONS; i++) {
        insist("RPOP ~list" + i);
        insist("UNLINK ~list%1$d ~copy%1$d ~hash%1$d ~stream%1$d".formatted(i));
      }
    }
    insist("FLUSHALL");
  }

  /** Repeats a command until it succeeds. */
  private Reply insist(String line) {
    long deadline = world.time() + PATIENCE_NANOS;
    while (true) {
      Reply reply = ask(List.of(line));
      if (reply != null && !reply.isError()) {
        return reply;
      } else if (world.time() > deadline) {
        String command = line.substring(0, Math.min(line.length(), 40));
        throw new SimFailure("no way out", command + " still gets " + reply + disks());
      }
      world.until(world.time() + 200 * MILLI);
    }
  }

  private String disks() {
    return world.nodes().stream()
        .map(node ->
            "\n  %s has %d bytes of data, and %d of %d bytes free"
                .formatted(
                    node, dataBytes(node), node.disk().freeBytes(), node.disk().totalBytes()))
        .collect(Collectors.joining());
  }

  /** Sends commands, and returns the first one's reply; null if the connection was lost. */
  private @Nullable Reply ask(List<String> lines) {
    List<Reply> replies = new ArrayList<>();
    List<PendingCommand> commands = new ArrayList<>();
    lines.forEach(line -> commands.add(new Exchange(line, replies::add)));
    boolean[] isDone = {false};
    client.depth(commands.size());
    client.askAt(world.router(random), commands, () -> isDone[0] = true);
    long deadline = world.time() + PATIENCE_NANOS;
    while (!isDone[0]) {
      if (world.time() > deadline) {
        throw new SimFailure("no answer", "a full cluster does not reply" + disks());
      }
      world.until(world.time() + MILLI);
    }
    return replies.size() == lines.size() ? replies.getFirst() : null;
  }
}
