package io.pontoon.router.warmup;

import io.pontoon.common.resp.RespWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Sends reads and writes to a scratch router, alone and in pipelines over its groups. */
@NullMarked
public final class ScratchWorkload {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int VARIANTS = 64;
  private static final int[] DEPTHS = {1, 1, 2, 16};

  /** Commands that are sent together, and the number of lines in their replies. */
  private static final class Round {
    final RespWriter commands = new RespWriter(64);
    int lines;

    void add(int replyLines, String... words) {
      commands.array(words.length);
      List.of(words).forEach(commands::bulk);
      lines += replyLines;
    }
  }

  private ScratchWorkload() {}

  /** Runs the workload until {@code isDone}, and returns the number of answered rounds. */
  public static long run(int port, BooleanSupplier isDone) throws IOException {
    List<Round> rounds = rounds();
    byte[] replies = new byte[4096];
    long count = 0;
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      while (!isDone.getAsBoolean()) {
        Round round = rounds.get((int) (count++ % rounds.size()));
        socket.getOutputStream().write(round.commands.array(), 0, round.commands.length());
        for (int missing = round.lines; missing > 0; ) {
          missing -= lines(replies, socket.getInputStream().read(replies));
        }
      }
    }
    return count;
  }

  private static int lines(byte[] replies, int length) throws IOException {
    int lines = 0;
    for (int i = 0; i < length; i++) {
      lines += replies[i] == '\n' ? 1 : 0;
    }
    if (length < 0 || replies[0] == '-') {
      throw new IOException("the scratch router has refused a command");
    }
    return lines;
  }

  private static List<Round> rounds() {
    List<Round> rounds = new ArrayList<>();
    for (int variant = 0; variant < VARIANTS; variant++) {
      Round round = new Round();
      for (int i = 0; i < DEPTHS[variant % DEPTHS.length]; i++) {
        String key = "key:" + variant + ":" + i;
        String tagged = "{" + key + "}:other";
        switch (variant / DEPTHS.length % 4) {
          case 0 -> round.add(2, "GET", key);
          case 1 -> round.add(1, "SET", key, "value", "EX", "60");
          case 2 -> round.add(1, "LMOVE", key, tagged, "LEFT", "RIGHT");
          default -> round.add(1, i % 2 == 0 ? "LPUSH" : "SADD", key, "value");
        }
      }
      rounds.add(round);
    }
    return rounds;
  }
}
