package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.command.ScriptSources;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateDigestTest {
  @ParameterizedTest
  @ValueSource(ints = {8, 1 << 20, (1 << 20) + 1})
  void keyValueAndExpiryAllCount(int length) {
    String value = "x".repeat(length);
    List<Digest> digests =
        List.of(
            ofKey("a", value, 5),
            ofKey("b", value, 5),
            ofKey("a", value, 6),
            ofKey("a", value, Keyspace.NO_EXPIRY),
            ofKey("a", value + "x", 5),
            ofKey("a", "y" + value.substring(1), 5),
            ofKey("a", value.substring(1) + "y", 5));

    assertEquals(digests.size(), Set.copyOf(digests).size());
    assertEquals(digests.getFirst(), ofKey("a", value, 5));
  }

  @Test
  void theDigestOfChangedKeysEqualsThatOfAWalk() {
    SimRandom random = new SimRandom(1);
    try (Keyspace keyspace = new Keyspace()) {
      for (int step = 0; step < 3_000; step++) {
        change(keyspace, random);
        if (random.chance(0.2)) {
          assertEquals(keyspace.digest(Digest::hash), keyspace.runningDigest(Digest::hash));
        }
      }
    }
  }

  private static void change(Keyspace keyspace, SimRandom random) {
    byte[] key = bytes("k" + random.below(20));
    byte[] value = bytes(Integer.toString(random.below(10)).repeat(1 + random.below(1_000)));
    long entry = keyspace.find(key, 0, key.length, 0);
    int kind = entry == Keyspace.ABSENT ? 0 : random.below(5);
    switch (kind) {
      case 0 -> keyspace.putString(key, 0, key.length, value, 0, value.length, Keyspace.NO_EXPIRY);
      case 1 -> keyspace.writeValue(entry, 0, value, 0, 1);
      case 2 -> keyspace.growString(entry, keyspace.valueLength(entry) + value.length);
      case 3 -> keyspace.shortenString(entry, 1 + random.below(keyspace.valueLength(entry)));
      default -> keyspace.remove(entry);
    }
    if (random.chance(0.002)) {
      keyspace.clear();
    }
  }

  @Test
  void aScriptThatIsAddedOrDroppedChangesAnEarlierDigest() {
    ScriptSources sources = new ScriptSources();
    assertEquals(ofScripts(false), of(sources));
    sources.add(bytes("return 1"), false);
    assertEquals(ofScripts(false, "return 1"), of(sources));
    sources.trimTo(0);
    assertEquals(ofScripts(false), of(sources));
  }

  @Test
  void textOrderAndTierOfScriptsAllCount() {
    List<Digest> digests =
        List.of(
            ofScripts(false),
            ofScripts(false, "return 1", "return 2"),
            ofScripts(false, "return 1", "return 3"),
            ofScripts(false, "return 2", "return 1"),
            ofScripts(true, "return 1", "return 2"));

    assertEquals(digests.size(), Set.copyOf(digests).size());
    assertEquals(digests.get(1), ofScripts(false, "return 1", "return 2"));
  }

  private static Digest ofKey(String key, String value, long expireAt) {
    try (Keyspace keyspace = new Keyspace()) {
      keyspace.putString(bytes(key), 0, key.length(), bytes(value), 0, value.length(), expireAt);
      return keyspace.digest(Digest::hash);
    }
  }

  private static Digest ofScripts(boolean isLoaded, String... texts) {
    ScriptSources sources = new ScriptSources();
    for (String text : texts) {
      sources.add(bytes(text), isLoaded);
    }
    return of(sources);
  }

  private static Digest of(ScriptSources sources) {
    DigestChain chain = new DigestChain();
    sources.digest(chain);
    return chain.digest();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
