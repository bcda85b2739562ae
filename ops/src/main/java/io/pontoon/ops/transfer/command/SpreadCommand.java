package io.pontoon.ops.transfer.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A command whose keys may be in several groups: RENAME, SUNIONSTORE and the like. If the cluster
 * answers CROSSSLOT, it is executed in several steps, if need be on copies of its keys in one slot.
 * That is right as long as nobody else writes.
 */
public final class SpreadCommand {
  /** All keys with this tag are of one slot. */
  private static final String PLACE = "{pontoon:import}:";

  private final Pipeline to;

  public SpreadCommand(Pipeline to) {
    this.to = to;
  }

  /** Waits for everything before it, and for itself. */
  public Reply run(CommandSpec spec, List<byte[]> words, Args args) {
    to.await();
    Reply direct = ask(words);
    if (!direct.isError() || !direct.utf8().startsWith("CROSSSLOT")) {
      return direct;
    }
    try {
      Reply moving = move(words);
      return moving == null ? runElsewhere(spec, words, args) : moving;
    } catch (TransferException e) { // a value may be too long to be copied
      return Reply.of('-', CommandBytes.utf8(e.getMessage()));
    }
  }

  /**
   * What only moves something from one key to another needs no copy of both. The source tells only
   * of what it has done, so that both are there and the keys are different. Null for others.
   */
  private Reply move(List<byte[]> words) {
    byte[] from = words.get(1);
    byte[] into = words.get(2);
    switch (new String(words.getFirst(), StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT)) {
      case "RENAME", "RENAMENX" -> {
        copy(from, into);
        return asked("DEL", from);
      }
      case "COPY" -> {
        return copy(from, into);
      }
      case "SMOVE" -> {
        ask(List.of(CommandBytes.utf8("SREM"), from, words.get(3)));
        return ask(List.of(CommandBytes.utf8("SADD"), into, words.get(3)));
      }
      case "RPOPLPUSH" -> {
        return moveElement(from, "R", into, "L");
      }
      case "LMOVE" -> {
        return moveElement(from, end(words.get(3)), into, end(words.get(4)));
      }
      default -> {
        return null;
      }
    }
  }

  /** L or R. */
  private static String end(byte[] side) {
    return new String(side, 0, 1, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
  }

  private Reply moveElement(byte[] from, String left, byte[] into, String right) {
    Reply element = asked(left + "POP", from);
    return element.bytes() == null
        ? element
        : ask(List.of(CommandBytes.utf8(right + "PUSH"), into, element.bytes()));
  }

  private Reply runElsewhere(CommandSpec spec, List<byte[]> words, Args args) {
    Map<ByteBuffer, byte[]> places = new LinkedHashMap<>();
    Map<ByteBuffer, byte[]> written = new LinkedHashMap<>();
    List<byte[]> moved = new ArrayList<>(words);
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      ByteBuffer key = ByteBuffer.wrap(args.bytes(keys.index()));
      byte[] free = CommandBytes.utf8(PLACE + places.size());
      byte[] place = places.computeIfAbsent(key, unused -> free);
      moved.set(keys.index() + 1, place);
      if (keys.spec().isWritten()) {
        written.put(key, place);
      }
    }
    places.forEach((key, place) -> copy(key.array(), place));
    Reply reply = ask(moved);
    if (!reply.isError()) {
      written.forEach((key, place) -> copy(place, key.array()));
    }
    places.values().forEach(place -> ask(List.of(CommandBytes.utf8("DEL"), place)));
    return reply;
  }

  private Reply ask(List<byte[]> words) {
    return to.ask(words);
  }

  private Reply copy(byte[] from, byte[] into) {
    Reply dumped = asked("DUMP", from);
    if (dumped.bytes() == null) {
      return asked("DEL", into);
    }
    long expiry = asked("PEXPIRETIME", from).number();
    byte[] ttl = CommandBytes.utf8(Long.toString(Math.max(0, expiry)));
    byte[] absolute = CommandBytes.utf8("ABSTTL");
    byte[] replace = CommandBytes.utf8("REPLACE");
    return check(
        ask(List.of(CommandBytes.utf8("RESTORE"), into, ttl, dumped.bytes(), absolute, replace)));
  }

  private Reply asked(String name, byte[] key) {
    return check(ask(List.of(CommandBytes.utf8(name), key)));
  }

  private static Reply check(Reply reply) {
    if (reply.isError()) {
      throw new TransferException(
          "a command over several groups cannot be executed: " + reply.utf8());
    }
    return reply;
  }
}
