package io.pontoon.tests.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespReader.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Whatever a client sends, in arrays or inline: it is the same commands and the same error however
 * it is cut and paused, and the reader holds memory only for what came, and gives all of it back.
 */
class RespFuzzTest {
  private static final RespReader.Limits LIMITS = new RespReader.Limits(600, 40, 300, 1 << 20);
  private static final String ERROR = "Protocol error: ";

  private static final List<byte[]> CORPUS =
      Fuzzer.bytes(
          "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\na\r\nb\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
          "*1\r\n$4\r\nPING\r\n*0\r\n*-1\r\n*2\r\n$4\r\nECHO\r\n$0\r\n\r\n",
          "*12\r\n$4\r\nMGET\r\n" + "$2\r\nab\r\n".repeat(11),
          "*2\r\n$4\r\nECHO\r\n$590\r\n" + "x".repeat(590) + "\r\nPING\r\n",
          "SET k \"two \\\"words\\\" \\x41\\n\"\r\nGET k\n",
          "  SET\t'it\\'s' a\"b c\" '' \"\"\r\n\r\n*1\r\n$4\r\nQUIT\r\n");

  private static final List<byte[]> DICTIONARY =
      Fuzzer.bytes(
          "*",
          "$",
          "\r\n",
          "\r",
          "\n",
          "-",
          "-1",
          "0",
          "9",
          "40",
          "41",
          "600",
          "601",
          "2147483647",
          "4294967297",
          "9223372036854775808",
          "\"",
          "'",
          "\\",
          "\\x",
          "\\xf",
          " ",
          "\0",
          "*1\r\n");

  @Test
  void cutsAndPausesChangeNothing() throws Exception {
    new Fuzzer(CORPUS, DICTIONARY)
        .run(
            "RESP",
            (input, random) -> {
              List<String> whole = new Reading(null).of(input);
              assertEquals(whole, new Reading(random).of(input));
              return whole.isEmpty() || !whole.getLast().startsWith(ERROR);
            });
  }

  /** One connection. */
  private static final class Reading {
    /** Null: all comes at once, and nothing pauses. */
    private final SplittableRandom random;

    private final Args args = new Args();
    private final List<String> found = new ArrayList<>();
    private final RespReader reader = new RespReader(LIMITS, this::take);
    private long held;

    Reading(SplittableRandom random) {
      this.random = random;
    }

    private boolean take(long bytes) {
      held += bytes;
      return true;
    }

    /** The commands, and at the end the error if there is one. */
    List<String> of(byte[] input) {
      Outcome outcome = Outcome.NEED_MORE;
      for (int at = 0; at < input.length && outcome == Outcome.NEED_MORE; ) {
        int left = input.length - at;
        int end = at + (random == null ? left : 1 + random.nextInt(Math.min(left, 8 + left / 2)));
        byte[] piece = Arrays.copyOfRange(input, at, end);
        reader.feed(piece, 0, piece.length);
        outcome = commands();
        Arrays.fill(piece, (byte) '?'); // the loop uses its buffer again
        at = end;
        assertTrue(held <= 512 + 2L * at, "more is held than has come");
      }
      if (outcome != Outcome.NEED_MORE) {
        assertEquals(Outcome.ERROR, outcome);
        assertTrue(reader.error().startsWith(ERROR));
        found.add(reader.error());
      }
      reader.close();
      assertEquals(0, held);
      return found;
    }

    private Outcome commands() {
      Outcome outcome = reader.next(args);
      while (outcome == Outcome.COMMAND) {
        StringBuilder command = new StringBuilder();
        append(command, reader.array(), reader.nameOffset(), reader.nameLength());
        for (int i = 0; i < args.count(); i++) {
          append(command, args.array(), args.offset(i), args.length(i));
        }
        found.add(command.toString());
        if (random != null && random.nextInt(4) == 0) {
          reader.pause();
          reader.feed(new byte[0], 0, 0);
        }
        outcome = reader.next(args);
      }
      return outcome;
    }

    private static void append(StringBuilder to, byte[] from, int offset, int length) {
      to.append(length).append(':');
      to.append(new String(from, offset, length, StandardCharsets.ISO_8859_1));
    }
  }
}
