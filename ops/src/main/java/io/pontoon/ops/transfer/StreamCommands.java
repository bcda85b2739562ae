package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.ops.client.CommandBytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Makes a stream by commands, entry by entry: it may be larger than memory. What is pending and was
 * deleted from the stream itself is left out, as by Redis when somebody claims it.
 */
final class StreamCommands implements StreamVisitor {
  private record Pending(long deliveredAt, long deliveries) {}

  private final byte[] key;
  private final Consumer<CommandBytes> to;
  private final Map<String, Pending> pending = new LinkedHashMap<>();
  private boolean isThere;
  private byte[] group;
  private byte[] consumer;

  /** {@code to} sends commands in their order. */
  StreamCommands(byte[] key, Consumer<CommandBytes> to) {
    this.key = key;
    this.to = to;
  }

  private static String id(long millis, long sequence) {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }

  /** Words are strings or bytes. */
  private void send(Object... words) {
    CommandBytes command = new CommandBytes().begin(words.length);
    for (Object word : words) {
      command.add(word instanceof byte[] bytes ? bytes : CommandBytes.utf8(word.toString()));
    }
    to.accept(command);
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {
    List<Object> words = new ArrayList<>(Arrays.asList("XADD", key, id(millis, sequence)));
    words.addAll(content);
    send(words.toArray());
    isThere = true;
  }

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {
    if (!isThere) { // a stream without entries comes with a group, which may go again
      send("XGROUP", "CREATE", key, "import", "0", "MKSTREAM");
      send("XGROUP", "DESTROY", key, "import");
    }
    String last = id(lastMillis, lastSequence);
    String deleted = id(maxDeletedMillis, maxDeletedSequence);
    send("XSETID", key, last, "ENTRIESADDED", entriesAdded, "MAXDELETEDID", deleted);
  }

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
    group = name;
    pending.clear();
    String last = id(lastMillis, lastSequence);
    send("XGROUP", "CREATE", key, name, last, "ENTRIESREAD", entriesRead);
  }

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {
    pending.put(id(millis, sequence), new Pending(deliveredAt, deliveries));
  }

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {
    consumer = name;
    send("XGROUP", "CREATECONSUMER", key, group, name);
  }

  @Override
  public void owned(long millis, long sequence) {
    String id = id(millis, sequence);
    Pending its = pending.remove(id);
    if (its != null) {
      send(
          "XCLAIM",
          key,
          group,
          consumer,
          "0",
          id,
          "TIME",
          its.deliveredAt,
          "RETRYCOUNT",
          its.deliveries,
          "FORCE",
          "JUSTID");
    }
  }
}
