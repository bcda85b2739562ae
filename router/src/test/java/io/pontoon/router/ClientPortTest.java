package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.tls.Tls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The doors of three nodes, as a client of a Redis Cluster sees them. */
@Tag("integration")
class ClientPortTest {
  private static final int SHARDS = 6;
  private static final int KEYS = 120;

  private FakeCluster cluster = new FakeCluster(3, SHARDS);
  private final List<Router> doors = new ArrayList<>();
  private final List<NettyLoops> loops = new ArrayList<>();
  private final List<TestClient> clients = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    for (int node = 1; node <= 3; node++) {
      NettyLoops own = new NettyLoops(1, "node" + node);
      loops.add(own);
      RouterConfig config = cluster.config().with(RouterConfig.DEADLINE, FakeCluster.PATIENT);
      Router door = Router.onNode(config, Tls.NONE, node, own, new NettyPeerNetwork(own));
      doors.add(door);
      door.ready().get(60, TimeUnit.SECONDS);
      TestClient client = new TestClient(door.port());
      clients.add(client);
      client.awaitAllNodes();
    }
  }

  @AfterEach
  void stop() throws IOException {
    for (int i = 0; i < doors.size(); i++) {
      clients.get(i).close();
      doors.get(i).close();
      loops.get(i).shutdown(1);
    }
    cluster.close();
  }

  private TestClient client(int node) {
    return clients.get(node - 1);
  }

  /** As a cluster client does: goes where it is sent. Returns who served it. */
  private int set(String key) throws IOException {
    String reply = client(1).call("SET", key, "v");
    if (reply.equals("+OK")) {
      return 1;
    }
    String slot = client(1).call("CLUSTER", "KEYSLOT", key).substring(1);
    assertTrue(reply.matches("-MOVED " + slot + " 127\\.0\\.0\\.1:710[23]"), reply);
    int node = reply.charAt(reply.length() - 1) - '0';
    assertEquals("+OK", client(node).call("SET", key, "v"));
    return node;
  }

  @Test
  void eachKeyIsServedByItsLeaderAndNobodyElse() throws IOException {
    int[] served = new int[4];
    for (int i = 0; i < KEYS; i++) {
      int node = set("key" + i);
      served[node]++;
      for (int other = 1; other <= 3; other++) {
        String reply = client(other).call("GET", "key" + i);
        assertEquals(other == node, reply.equals("v"), reply);
      }
    }
    for (int node = 1; node <= 3; node++) {
      assertTrue(served[node] > 0);
      assertEquals(":" + served[node], client(node).call("DBSIZE"));
      String keys = client(node).call("KEYS", "*");
      assertEquals(served[node], keys.split(" ").length);
      assertEquals(served[node], scan(node).size());
      assertTrue(keys.contains(client(node).call("RANDOMKEY")));
      assertTrue(client(node).call("INFO", "keyspace").contains("db0:keys=" + served[node] + ","));
    }
    assertEquals("+OK", client(2).call("FLUSHALL"));
    assertEquals(":0", client(2).call("DBSIZE"));
    assertEquals(":" + served[1], client(1).call("DBSIZE"));
  }

  private TreeSet<String> scan(int node) throws IOException {
    TreeSet<String> seen = new TreeSet<>();
    String cursor = "0";
    do {
      String reply = client(node).call("SCAN", cursor);
      cursor = reply.substring(1, reply.indexOf(' '));
      String keys = reply.substring(reply.indexOf(' ') + 2, reply.length() - 2);
      seen.addAll(keys.isEmpty() ? List.of() : List.of(keys.split(" ")));
    } while (!cursor.equals("0"));
    return seen;
  }

  @Test
  void allKeysOfACommandMustHaveOneSlot() throws IOException {
    String text = "-CROSSSLOT Keys in request don't hash to the same slot";
    for (List<String> words :
        List.of(
            List.of("MGET", "a", "b"),
            List.of("DEL", "{x}1", "{x}2", "y"),
            List.of("MSET", "a", "1", "b", "2"),
            List.of("RENAME", "a", "b"))) {
      assertEquals(text, client(1).call(words.toArray(String[]::new)));
    }
    int node = set("{x}1");
    assertEquals("[v nil]", client(node).call("MGET", "{x}1", "{x}2"));
    assertEquals("+OK", client(node).call("MSET", "{x}1", "1", "{x}2", "2"));
    assertTrue(client(node % 3 + 1).call("MGET", "{x}1", "{x}2").startsWith("-MOVED "));
  }

  @Test
  void whoBecomesLeaderServesFromThenOn() throws IOException {
    int node = set("k");
    int next = node % 3 + 1;
    int group = group("k");
    cluster.lead(group, next);
    // Each node's port learns of the new leader by itself.
    client(next).await("v"::equals, "GET", "k");
    client(node)
        .await(("-MOVED 7629 127.0.0.1:" + (FakeCluster.CLIENT_PORTS + next))::equals, "GET", "k");
  }

  @Test
  void withSeedCompatOnlyTheLeaderReplicates() throws Exception {
    int leader = set("k");
    String[] replicate = {"RAFT", "RAFT_REPLICATE", "SET", "k", "v"};
    assertTrue(client(leader % 3 + 1).call(replicate).startsWith("-MOVED "));

    stop();
    List.of(doors, loops, clients).forEach(List::clear);
    cluster = new FakeCluster(3, SHARDS, 3, Map.of("seed-compat", "yes"));
    start();
    assertEquals("-ERROR: Not leader", client(leader % 3 + 1).call(replicate));
    assertEquals("+OK replicated command SET", client(leader).call(replicate));
  }

  private int group(String key) throws IOException {
    String route = client(1).call("ROUTE", key);
    return route.charAt(route.indexOf("group :") + 7) - '0';
  }

  @Test
  void withoutALeaderACommandWaitsForOne() throws Exception {
    int node = set("k");
    int group = group("k");
    cluster.lead(group, 0);
    client(node).raw(TestClient.command("INCR", "n{k}"));
    client(node).raw("PING behind\r\n");
    cluster.lead(group, node);
    assertEquals(":1", client(node).reply());
    assertEquals("behind", client(node).reply());
    cluster.lead(group, 0);
    RouterConfig config = cluster.config().with(RouterConfig.DEADLINE, FakeCluster.IMPATIENT);
    NettyLoops own = loops.get(node - 1);
    try (Router impatient = Router.onNode(config, Tls.NONE, node, own, new NettyPeerNetwork(own));
        TestClient its = new TestClient(impatient.port())) {
      impatient.ready().get(60, TimeUnit.SECONDS);
      // It is INDETERMINATE when the deadline comes just while a node is being asked.
      its.await(reply -> reply.startsWith("-CLUSTERDOWN "), "INCR", "n{k}");
    }
    client(node).await(info -> info.startsWith("cluster_state:fail"), "CLUSTER", "INFO");
  }

  @Test
  void whoLeadsNothingHasNothing() throws IOException {
    for (int group = 1; group <= SHARDS; group++) {
      cluster.lead(group, 1);
    }
    for (int group = 1; group <= SHARDS; group++) {
      client(3).await(reply -> reply.endsWith("node1"), "LEADER", Integer.toString(group));
    }
    assertEquals(":0", client(3).call("DBSIZE"));
    assertEquals("[]", client(3).call("KEYS", "*"));
    assertEquals("[0 []]", client(3).call("SCAN", "0"));
    assertEquals("nil", client(3).call("RANDOMKEY"));
    assertEquals("+OK", client(3).call("FLUSHALL"));
  }

  @Test
  void itSaysThatItIsANodeOfACluster() throws IOException {
    TestClient client = client(2);
    String info = client.call("INFO");
    assertTrue(info.contains("redis_mode:cluster\r\n"));
    assertTrue(info.contains("cluster_enabled:1\r\n"));
    String id = client.call("CLUSTER", "MYID");
    assertTrue(
        client.call("CLUSTER", "NODES").contains(id + " 127.0.0.1:7102@"), "it knows itself");
    assertTrue(client.call("CLUSTER", "NODES").contains(" myself,master - 0 "));
    assertTrue(client.call("HELLO", "3").contains("mode cluster"));
    assertEquals("+OK", client.call("READONLY"));
    assertEquals("+OK", client.call("ASKING"));
    assertTrue(client.call("ROUTE", "k").contains("is_local #t"));
    assertTrue(client.call("CLUSTER").startsWith("[node_id node2 role follower term :7 "));
    assertEquals("[cluster-enabled yes]", client.call("CONFIG", "GET", "cluster-enabled"));
  }
}
