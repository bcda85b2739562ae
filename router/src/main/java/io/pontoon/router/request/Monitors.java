package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Secrets;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.resp.Args;
import io.pontoon.router.status.CommandExcerpt;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * {@code MONITOR}: the clients that are shown each command of this router as it arrives. Any
 * thread.
 */
public final class Monitors {
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  /** Of one command's arguments no more is shown. */
  private static final int SHOWN_BYTES_MAX = 1 << 20;

  /** On their way to a monitor's loop; one that is further behind is disconnected. */
  private static final long BACKLOG_BYTES_MAX = 16 << 20;

  private static final String SPECIAL = "\\\"\n\r\t\007\b";
  private static final String ESCAPES = "\\\"nrtab";

  private static final class Monitor {
    private final ClientContext client;
    private final AtomicLong backlog = new AtomicLong();

    Monitor(ClientContext client) {
      this.client = client;
    }

    void receive(byte[] line) {
      backlog.addAndGet(-line.length);
      if (client.state().monitors) {
        client.pushes().push(line);
      }
    }
  }

  private final List<Monitor> all = new CopyOnWriteArrayList<>();

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Carries out MONITOR, on the client's loop. */
  public void add(ClientContext client, PendingReply reply) {
    if (reply.parts() != null) {
      client.fail(reply, "ERR MONITOR isn't allowed for DENY BLOCKING client");
      return;
    }
    if (!client.state().monitors) {
      client.state().monitors = true;
      client.pushes().awaitReply(reply);
      all.add(new Monitor(client));
    }
    client.answer(reply, OK, 0, OK.length);
  }

  /** On the client's loop. */
  public void remove(ClientContext client) {
    if (client.state().monitors) {
      client.state().monitors = false;
      all.removeIf(monitor -> monitor.client == client);
    }
  }

  /** Shows a command, unless it is administrative; on its sender's loop. */
  public void show(ClientContext sender, CommandSpec spec, boolean upperCase, Args args) {
    if (spec.has(CommandSpec.Flag.ADMIN)) {
      return;
    }
    byte[] line = line(sender, words(spec, upperCase, args));
    for (Monitor monitor : all) {
      Scheduler its = monitor.client.loop().scheduler();
      if (monitor.backlog.addAndGet(line.length) <= BACKLOG_BYTES_MAX) {
        its.execute(() -> monitor.receive(line));
      } else if (all.remove(monitor)) {
        its.execute(() -> monitor.client.disconnect("it reads MONITOR output too slowly"));
      }
    }
  }

  private static List<String> words(CommandSpec spec, boolean upperCase, Args args) {
    List<String> words = new ArrayList<>(List.of(CommandExcerpt.name(spec, upperCase)));
    int room = SHOWN_BYTES_MAX;
    for (int i = 0; i < args.count() && room >= 0; i++) {
      room -= 1 + args.length(i);
      words.add(room >= 0 ? args.text(i) : "... (" + (args.count() - i) + " more arguments)");
    }
    Secrets.redact(spec, words);
    return words;
  }

  private static byte[] line(ClientContext sender, List<String> words) {
    long millis = sender.loop().wallMillis();
    int database = sender.transaction().database(sender.state().database);
    StringBuilder line =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "+%d.%03d000 [%d %s]",
                millis / 1000,
                millis % 1000,
                database,
                sender.state().address()));
    for (String word : words) {
      line.append(" \"");
      word.chars().forEach(letter -> escape((char) letter, line));
      line.append('"');
    }
    return line.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static void escape(char letter, StringBuilder to) {
    int special = SPECIAL.indexOf(letter);
    if (special >= 0) {
      to.append('\\').append(ESCAPES.charAt(special));
    } else if (letter >= ' ' && letter <= '~') {
      to.append(letter);
    } else {
      to.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
    }
  }
}
