package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.node.command.ScriptSources;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateDigestTest {
  @ParameterizedTest
  @ValueSource(ints = {8, 511, 512, 100_000})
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
      return keyspace.digest(StateDigest::hash);
    }
  }

  private static Digest ofScripts(boolean isLoaded, String... texts) {
    ScriptSources sources = new ScriptSources();
    for (String text : texts) {
      sources.add(bytes(text), isLoaded);
    }
    DigestChain chain = new DigestChain();
    sources.digest(chain);
    return chain.digest();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
