package io.pontoon.node.command;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The keys whose values were fetched from several groups, so that a command can be carried out on
 * them, and those that it has turned out to need besides.
 */
public final class FetchedKeys {
  private final Set<ByteBuffer> fetched = new LinkedHashSet<>();
  private final Set<ByteBuffer> missing = new LinkedHashSet<>();

  public void add(byte[] name) {
    fetched.add(ByteBuffer.wrap(name));
  }

  /** The command looks at a key that its arguments do not name. */
  void looksAt(byte[] name) {
    ByteBuffer key = ByteBuffer.wrap(name);
    if (!fetched.contains(key)) {
      missing.add(key);
    }
  }

  public Set<ByteBuffer> missing() {
    return missing;
  }
}
