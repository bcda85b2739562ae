package io.pontoon.router.scatter;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Builds the read of all streams that follows when one group wakes a blocked XREAD. */
@NullMarked
public final class WokenStreams {
  private static final byte[] UNRESOLVED = {'$'};

  private WokenStreams() {}

  /**
   * Returns the XREAD for all streams, each with the entry ID after which the client has been
   * waiting for new entries.
   *
   * @param parts the XREAD of each group, in which the group's answer has replaced {@code $}
   * @param reply the reply of the group that has woken the command
   */
  public static Args read(CommandSpec spec, Args command, List<Args> parts, byte[] reply) {
    Map<ByteBuffer, List<byte[]>> idsByStream = new HashMap<>();
    for (Args part : parts) {
      int streams = StreamParts.count(spec, part);
      for (int i = part.count() - streams; i < part.count(); i++) {
        idsByStream
            .computeIfAbsent(ByteBuffer.wrap(part.bytes(i - streams)), _ -> new ArrayList<>())
            .add(part.bytes(i));
      }
    }
    int count = StreamParts.count(spec, command);
    List<byte[]> words = new ArrayList<>();
    for (int i = 0; i < command.count() - count; i++) {
      words.add(command.bytes(i));
    }
    List<byte[]> names = List.copyOf(words.subList(words.size() - count, words.size()));
    for (byte[] name : names) {
      List<byte[]> ids = Objects.requireNonNull(idsByStream.get(ByteBuffer.wrap(name)));
      if (ids.stream().allMatch(id -> Arrays.equals(id, UNRESOLVED))) {
        // The wake-up reply may have overtaken the group's earlier answer that resolved $ to an ID,
        // so derive the ID from the returned entries.
        byte[] resolved = idBeforeEntries(name, reply);
        ids.replaceAll(_ -> resolved);
      }
    }
    for (byte[] name : names) {
      words.add(Objects.requireNonNull(idsByStream.get(ByteBuffer.wrap(name))).removeFirst());
    }
    return Args.of(words);
  }

  /** Returns the id before the stream's first entry in the reply, or {@code $} if it has none. */
  private static byte[] idBeforeEntries(byte[] stream, byte[] reply) {
    int at = ReplyScan.afterLine(reply, 0);
    while (at < reply.length) {
      int name = reply[at] == '*' ? ReplyScan.afterLine(reply, at) : at;
      int entries = ReplyScan.after(reply, name);
      if (StreamParts.isOf(stream, reply, at) && ReplyScan.number(reply, entries) > 0) {
        int id = ReplyScan.afterLine(reply, ReplyScan.afterLine(reply, entries));
        int length = (int) ReplyScan.number(reply, id);
        return predecessor(new String(reply, ReplyScan.afterLine(reply, id), length, US_ASCII));
      }
      at = ReplyScan.after(reply, entries);
    }
    return UNRESOLVED;
  }

  /** Returns the previous ID. It always exists, because no entry has the ID 0-0. */
  private static byte[] predecessor(String id) {
    int dash = id.indexOf('-');
    long millis = Long.parseUnsignedLong(id.substring(0, dash));
    long sequence = Long.parseUnsignedLong(id.substring(dash + 1));
    String before = Long.toUnsignedString(sequence == 0 ? millis - 1 : millis);
    return (before + "-" + Long.toUnsignedString(sequence - 1)).getBytes(US_ASCII);
  }
}
