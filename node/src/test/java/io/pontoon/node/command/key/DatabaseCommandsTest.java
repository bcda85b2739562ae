package io.pontoon.node.command.key;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.Database;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DatabaseCommandsTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  /** In this database; the first word behind the command is a key. */
  private String in(int database, String command, String key, String... more) {
    List<byte[]> words = new ArrayList<>();
    words.add(bytes(command));
    words.add(Database.named(database, bytes(key)));
    List.of(more).forEach(word -> words.add(bytes(word)));
    byte[] reply = store.runRaw(words.toArray(byte[][]::new));
    return new String(reply, StandardCharsets.ISO_8859_1).replace("\r\n", " ").strip();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Test
  void swapDbExchangesTheKeysOfTwoDatabases() {
    in(0, "set", "both", "of0", "px", "5000");
    in(3, "set", "both", "of3");
    in(0, "set", "a", "of0");
    in(3, "rpush", "b", "of3");
    in(1, "set", "both", "of1");
    assertEquals("+OK", store.run("swapdb", "0", "3"));
    assertEquals("$3 of3", in(0, "get", "both"));
    assertEquals(":-1", in(0, "pttl", "both"));
    assertEquals("$3 of0", in(3, "get", "both"));
    assertEquals(":5000", in(3, "pttl", "both"));
    assertEquals("$-1", in(0, "get", "a"));
    assertEquals("$3 of0", in(3, "get", "a"));
    assertEquals("*1 $3 of3", in(0, "lrange", "b", "0", "-1"));
    assertEquals("$3 of1", in(1, "get", "both"));
    assertEquals(2, store.keyspace.databases().size(3));
    assertEquals(2, store.keyspace.databases().size(0));
  }

  @Test
  void swapDbTwiceIsAsIfNothingHadBeenDone() {
    for (int i = 0; i < 500; i++) {
      in(i % 3, "set", "k" + i % 100, "v" + i);
      in(i % 3, "rpush", "large" + i % 7, "x".repeat(100));
      in(2, "zadd", "sorted", Integer.toString(i), "member" + i);
    }
    // As names are made for keys that begin as such a name does.
    in(1, "set", new String(Database.named(1, bytes("k1")), StandardCharsets.ISO_8859_1), "v");
    Digest before = store.keyspace.digest();
    store.run("swapdb", "1", "2");
    assertFalse(before.equals(store.keyspace.digest()));
    assertEquals(":500", in(1, "zcard", "sorted"));
    store.run("swapdb", "2", "1");
    assertEquals(before, store.keyspace.digest());
  }

  @Test
  void swapDbChangesWhatIsInEitherDatabaseForThoseWhoWatch() {
    in(1, "set", "there", "v");
    byte[] id = new byte[8];
    for (int database : new int[] {0, 1, 2}) {
      for (String key : List.of("there", "nowhere")) {
        byte[] name = Database.named(database, bytes(key));
        store.runUnchecked(Store.TABLE.internal("watch"), id, bytes("0"), name);
        store.run("swapdb", "0", "1");
        byte[] exec =
            store.runUnchecked(
                Store.TABLE.internal("exec"), new byte[] {0, 0, 0, 0, 0, 0, 0, 0}, bytes("0"));
        boolean changed = database < 2 && key.equals("there");
        assertArrayEquals(bytes(changed ? "*-1\r\n" : "*0\r\n"), exec, key + " in " + database);
      }
    }
  }

  @Test
  void clientsSessionsAreNoKeysOfAnyDatabase() {
    in(0, "set", "a", "of0");
    in(3, "set", "b", "of3");
    in(Database.SESSIONS, "set", "a", "session");
    assertEquals(":1", store.run("dbsize"));
    assertEquals("*1 $1 a", store.run("keys", "*"));
    assertEquals("+OK", store.run("swapdb", "0", "3"));
    assertEquals("$-1", in(0, "get", "a"));
    assertEquals("+OK", store.run("flushdb"));
    assertEquals(":0", store.run("dbsize"));
    assertEquals("$3 of0", in(3, "get", "a"));
    assertEquals("$7 session", in(Database.SESSIONS, "get", "a"));
  }

  @Test
  void swapDbRefusesWhatIsNoDatabase() {
    assertEquals("+OK", store.run("swapdb", "0", "0"));
    assertEquals("-ERR invalid first DB index", store.run("swapdb", "a", "b"));
    assertEquals("-ERR invalid second DB index", store.run("swapdb", "0", "99999999999"));
    assertEquals("-ERR DB index is out of range", store.run("swapdb", "-1", "0"));
    assertEquals("-ERR DB index is out of range", store.run("swapdb", "0", "16"));
    assertTrue(store.content().isEmpty());
  }
}
