package io.pontoon.ops.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Route;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Carries out a Redis's writes in their order. Those of a transaction are carried out one by one:
 * others may see Pontoon half-way between them.
 */
final class WriteStream {
  private static final CommandTable TABLE = CommandTable.standard();

  private final Pipeline to;
  private final TransferReport report;
  private final SpreadCommand spread;
  private final CommandBytes command = new CommandBytes();
  private final KeyCursor keys = new KeyCursor();

  /** Whether the selected database is one that we have. */
  private boolean isForUs = true;

  WriteStream(Pipeline to, TransferReport report) {
    this.to = to;
    this.report = report;
    this.spread = new SpreadCommand(to);
  }

  /** The next command: its name and its arguments. */
  void take(List<byte[]> words) {
    String name = text(words.getFirst()).toUpperCase(Locale.ROOT);
    switch (name) {
      case "SELECT" -> select(Long.parseLong(text(words.get(1))));
      case "PING", "REPLCONF", "MULTI", "EXEC" -> {
        // nothing is written
      }
      case "PUBLISH", "SPUBLISH" -> {
        // nothing is kept, and who listens to the source has heard it
      }
      case "FLUSHALL", "SWAPDB", "FUNCTION", "SCRIPT" ->
          send(name, words); // whichever database is selected

      default -> {
        if (isForUs) {
          send(name, words);
        } else {
          report.notTaken("commands for databases above 15: there are none here", name);
        }
      }
    }
  }

  private void select(long database) {
    isForUs = database < Database.COUNT;
    if (isForUs) {
      to.select(database);
    }
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.ISO_8859_1);
  }

  private void send(String name, List<byte[]> words) {
    Args args = args(words);
    CommandSpec spec = TABLE.find(words.getFirst(), 0, words.getFirst().length);
    if (spec != null && spec.route() == Route.ONE_GROUP && isSpread(spec, args)) {
      judge(name, spread.run(spec, words, args));
      return;
    }
    to.send(CommandBytes.of(command, words), reply -> judge(name, reply));
  }

  private void judge(String name, Reply reply) {
    // A key that the source has renamed in time may have expired here before.
    if (reply.isError() && !reply.utf8().equals("ERR no such key")) {
      report.notTaken("commands " + name + ", since Pontoon answers: " + reply.utf8(), null);
    } else {
      report.applied();
    }
  }

  /** Arguments without the command's name. */
  private static Args args(List<byte[]> words) {
    List<byte[]> arguments = new ArrayList<>(words.subList(1, words.size()));
    byte[] all = new byte[arguments.stream().mapToInt(word -> word.length).sum()];
    Args args = new Args();
    args.reset(all);
    int at = 0;
    for (byte[] word : arguments) {
      System.arraycopy(word, 0, all, at, word.length);
      args.add(at, word.length);
      at += word.length;
    }
    return args;
  }

  /** Whether its keys are of several slots, and so perhaps of several groups. */
  private boolean isSpread(CommandSpec spec, Args args) {
    int slot = -1;
    for (keys.reset(spec, args); keys.next(); ) {
      if (slot >= 0 && keys.plainSlot() != slot) {
        return true;
      }
      slot = keys.plainSlot();
    }
    return false;
  }
}
