package io.pontoon.node.command.json;

import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Runs commands on a keyspace that has a cluster's limits. Arguments and replies are UTF-8. */
final class Documents implements AutoCloseable {
  final Store store;

  Documents() {
    this(new Limits(64 << 20, 64 << 20, 66 << 20));
  }

  Documents(Limits limits) {
    store = new Store(limits);
  }

  /** Runs a command, and returns its RESP reply with spaces in place of the line ends. */
  String run(String... words) {
    byte[][] bytes =
        Arrays.stream(words)
            .map(word -> word.getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);
    return new String(store.runRaw(bytes), StandardCharsets.UTF_8).replace("\r\n", " ").strip();
  }

  /** Runs a command. Returns the content of a string reply, and any other reply in full. */
  String text(String... words) {
    String reply = run(words);
    return reply.startsWith("$") && reply.contains(" ")
        ? reply.substring(reply.indexOf(' ') + 1)
        : reply;
  }

  @Override
  public void close() {
    store.close();
  }
}
