package io.pontoon.tests.sim.tenant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.ring.Database;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * State of every kind that belongs to the common keyspace and to the tenant {@code anna}. Its names
 * and values are marked with {@link #MARK}, except those that the tenant under test uses too.
 */
final class Others {
  static final String MARK = "SECRET";

  private static final String LIBRARY =
      """
      #!lua name=SECRET_library
      redis.register_function('write', function(k, a) return redis.call('SET', k[1], a[1]) end)
      redis.register_function{function_name='read', flags={'no-writes'}, description='SECRET',
        callback=function(k) return redis.call('GET', k[1]) end}
      """;

  private final TenantScenario scenario;
  private final List<Connection> owners;

  /** Connections that are subscribed, blocked or tracking, and must receive nothing. */
  private final List<Connection> waiting = new ArrayList<>();

  private final Connection watcher;
  private final List<String> cursors = new ArrayList<>();
  private String sha1;

  Others(TenantScenario scenario, Map<String, String> keys) {
    this.scenario = scenario;
    this.owners = List.of(scenario.connect("default"), scenario.connect("anna"));
    Connection admin = owners.getFirst();
    admin.run("CONFIG SET notify-keyspace-events KEA slowlog-log-slower-than 0");
    admin.run("LOCALITY ADD SECRET:*:");
    assertEquals("$SECRET_library", admin.call(List.of("FUNCTION", "LOAD", LIBRARY)).toString());
    admin.run("ACL SETUSER SECRET-user on >SECRET-password allkeys +get");
    for (Connection owner : owners) {
      keys.values().forEach(line -> owner.run(line.replace("LONG", MARK).replace(" 7", " 8")));
      owner.run("SELECT 1; SET SECRET-key SECRET; SELECT 0; SET SECRET-key SECRET");
      owner.run("BF.ADD filter SECRET; CLIENT SETNAME SECRET-client");
      for (String index : List.of("index", "SECRET-index")) {
        owner.run("FT.CREATE " + index + " PREFIX 1 hash SCHEMA t TEXT tag TAG");
        scenario.await("an index", () -> owner.call("FT.INFO " + index).contains("indexing, :0"));
      }
      owner.run("FT.ALIASADD SECRET-alias index");
      cursors.add(
          owner.run("FT.AGGREGATE index * LOAD * WITHCURSOR COUNT 1").elements().getLast().text());
      sha1 = owner.run("SCRIPT LOAD return~'SECRET'").text();
    }
    for (String user : List.of("default", "anna")) {
      waiter(user, "SUBSCRIBE SECRET-channel; SSUBSCRIBE SECRET-shard; PSUBSCRIBE SECRET-*");
      waiter(user, "CLIENT SESSION SECRET-session; GETSET SECRET-key SECRET").send("BLPOP queue 0");
    }
    waiter("default", "SUBSCRIBE __keyspace@0__:SECRET-key; SUBSCRIBE __keyspace@0__:text");
    waiter("default", "HELLO 3; CLIENT TRACKING ON; MGET text SECRET-key");
    watcher = scenario.connect("default");
    watcher.run("WATCH SECRET-key " + String.join(" ", keys.keySet()));
    scenario.pass(Scenario.SECOND);
  }

  private Connection waiter(String user, String line) {
    Connection connection = scenario.connect(user);
    connection.run(line);
    waiting.add(connection);
    return connection;
  }

  /** The SHA1 of a script that both owners have loaded. */
  String sha1() {
    return sha1;
  }

  /** A cursor of the other tenant. */
  String cursor() {
    return cursors.getLast();
  }

  /** Writes that cause keyspace events, and leave the state as it was. */
  void causeEvents() {
    owners.forEach(owner -> owner.run("SET SECRET-event SECRET; DEL SECRET-event"));
  }

  /** Describes the entire state, both as the groups store it and as its owners see it. */
  Map<String, String> state() {
    Map<String, String> state = new TreeMap<>();
    for (KeyspaceStateMachine group : scenario.leaders()) {
      Keyspace keys = group.keyspace();
      keys.walk().scan(0, Integer.MAX_VALUE, entry -> describe(keys, entry, state));
    }
    state.put("settings", scenario.world.watch().map().settings().toString());
    state.put("users", scenario.world.watch().map().users().toString());
    state.put("rules", scenario.world.watch().map().rules().current().patterns().toString());
    for (int i = 0; i < owners.size(); i++) {
      state.put(
          "owner " + i,
          owners
              .get(i)
              .pipeline("SCRIPT EXISTS " + sha1 + "; PUBSUB NUMSUB SECRET-channel")
              .toString());
    }
    for (int i = 0; i < waiting.size(); i++) {
      state.put("connection " + i, waiting.get(i).isOpen() + " " + waiting.get(i).unread());
    }
    return state;
  }

  private static void describe(Keyspace keys, long entry, Map<String, String> into) {
    byte[] name = new byte[keys.keyLength(entry)];
    keys.readKey(entry, name, 0);
    if (SearchKey.is(name, 0, name.length)) {
      byte[] value = new byte[keys.valueLength(entry)];
      keys.readValue(entry, 0, value, 0, value.length);
      SearchCatalog catalog = SearchCatalog.decode(value);
      into.put("search options", catalog.settings().toString());
      catalog.indexes().stream()
          .filter(index -> !index.keyspace().equals("ann"))
          .forEach(index -> into.put("index " + index.id(), index.toString()));
    } else if (!isAnns(name)) {
      ByteWriter value = new ByteWriter(256);
      keys.wholeValues().writeWhole(entry, Integer.MAX_VALUE, value);
      into.put(
          "key " + new String(name, ISO_8859_1),
          Arrays.hashCode(value.toBytes()) + " until " + keys.expiry().expireAt(entry));
    }
  }

  /**
   * Whether a stored key belongs to the tenant under test, either as data or as one of its client
   * sessions.
   */
  static boolean isAnns(byte[] name) {
    int prefix = Database.prefixLength(name, 0, name.length);
    String key = new String(name, prefix, name.length - prefix, ISO_8859_1);
    return key.startsWith("keyspace:ann:")
        || (Database.of(name, 0, name.length) == Database.SESSIONS && key.contains(":ann "));
  }

  /** Consumes the state that cannot be read without changing it, and checks that it was intact. */
  void finish() {
    assertEquals("[+PONG]", watcher.call("MULTI; PING; EXEC"));
    for (int i = 0; i < owners.size(); i++) {
      Reply page = owners.get(i).run("FT.CURSOR READ index " + cursors.get(i));
      assertEquals(":0", page.elements().getLast().toString());
      owners.get(i).run("RPUSH queue pushed");
    }
    scenario.await(
        "both blocked clients' replies",
        () ->
            waiting.stream().filter(each -> each.unread().toString().contains("pushed")).count()
                == 2);
    assertTrue(owners.getFirst().call("SLOWLOG GET -1").length() > 2);
  }
}
