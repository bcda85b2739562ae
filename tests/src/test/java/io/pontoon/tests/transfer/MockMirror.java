package io.pontoon.tests.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.source.CommandReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A scripted mirror, which can fail at points where a real one cannot be made to. */
final class MockMirror implements AutoCloseable {
  enum State {
    ABSENT,
    LOADING,
    CUTS_DUMP,
    READY
  }

  private final ServerSocket listener;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final List<OutputStream> followers = new ArrayList<>();
  private final AtomicInteger dumps = new AtomicInteger();
  private volatile State state = State.ABSENT;
  private List<String> keys = List.of();
  private int history;
  private long cutTime = 1_700_000_000_000L;
  private long polls;

  volatile String cluster = "a1";
  volatile String timeline = "b2";
  volatile String server = "pontoon";
  volatile long dataBytes;
  volatile int valueBytes = 1;
  volatile List<String> definitions = List.of();

  private long offset;

  MockMirror() throws IOException {
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** How many dumps it has begun to send. */
  int dumps() {
    return dumps.get();
  }

  /** Closes all connections and begins a new history, whose dump has these keys. */
  synchronized void restart(State next, String... dumped) throws IOException {
    state = next;
    keys = List.of(dumped);
    history++;
    followers.clear();
    for (Socket client : clients) {
      client.close();
    }
  }

  /** Restarts on a copy of the archive that lacks the last minute. */
  synchronized void restartEarlier(String... dumped) throws IOException {
    cutTime -= 60_000;
    restart(State.READY, dumped);
  }

  /** Sends a batch. Spaces separate the words of a command. */
  void batch(String... commands) throws IOException {
    batch(List.of(commands).stream().map(line -> List.of(line.split(" "))).toList());
  }

  void batch(List<List<String>> commands) throws IOException {
    send(commands, true);
  }

  /** Sends a batch without its EXEC. */
  void beginBatch(String... command) throws IOException {
    send(List.of(List.of(command)), false);
  }

  private synchronized void send(List<List<String>> commands, boolean isWhole) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(RespConnection.encode(List.of("MULTI")));
    bytes.writeBytes(RespConnection.encode(List.of("SELECT", "0")));
    commands.forEach(command -> bytes.writeBytes(RespConnection.encode(command)));
    if (isWhole) {
      bytes.writeBytes(RespConnection.encode(List.of("EXEC")));
      offset += bytes.size();
      cutTime += 1_000;
    }
    for (OutputStream follower : List.copyOf(followers)) {
      try {
        bytes.writeTo(follower);
      } catch (IOException gone) {
        followers.remove(follower);
      }
    }
  }

  private void accept() {
    try {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        clients.add(client);
        Thread.ofPlatform().daemon().start(() -> serve(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket client) {
    try (client) {
      InputStream bytes = client.getInputStream();
      RdbInput in = new RdbInput((to, at, most) -> MockMaster.read(bytes, to, at, most), 0);
      while (state != State.ABSENT && !in.isAtEnd()) {
        List<String> words =
            CommandReader.next(in).stream().map(word -> new String(word, ISO_8859_1)).toList();
        answer(words, client.getOutputStream());
      }
    } catch (IOException | UncheckedIOException closed) {
      // One side has closed the connection.
    } finally {
      clients.remove(client);
    }
  }

  private synchronized void answer(List<String> words, OutputStream out) throws IOException {
    String id = String.format(Locale.ROOT, "%040d", history);
    String name = words.getFirst();
    if (name.equals("INFO")) {
      String info =
          words.contains("mirror")
              ? "mirror_ready:"
                  + (state == State.LOADING ? 0 : 1)
                  + "\r\nmirror_idle_polls:"
                  + ++polls
                  + "\r\nmirror_for:"
                  + server
                  + "\r\n"
              : "";
      if (words.contains("replication")) {
        info +=
            "master_replid:%s\r\nmaster_repl_offset:%d\r\n%s:%s"
                .formatted(id, offset, Origin.FIELD, origin());
      }
      reply(out, "$" + info.length() + "\r\n" + info);
    } else if (name.equals("MIRROR")) {
      out.write(RespConnection.encode(definitions));
    } else if (!name.matches("PING|REPLCONF|PSYNC")) {
      reply(out, "-ERR unknown command '" + name + "'");
    } else if (state == State.LOADING) {
      reply(out, "-LOADING the mirror is loading");
    } else if (name.equals("PSYNC")) {
      reply(out, "+FULLRESYNC " + id + " " + offset);
      sendDump(out);
    } else if (!words.contains("ACK")) {
      reply(out, "+OK");
    }
  }

  private String origin() {
    return new Origin(cluster, timeline, cutTime, dataBytes).text();
  }

  private void sendDump(OutputStream out) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    writer.about(Origin.FIELD, origin());
    writer.database(0);
    for (String key : keys) {
      writer.key(ValueForm.STRING, key.getBytes(ISO_8859_1), 0, key.length());
      writer.write(ByteBuffer.allocate(5).put((byte) 0x80).putInt(valueBytes).array(), 0, 5);
      writer.write("x".repeat(valueBytes).getBytes(ISO_8859_1), 0, valueBytes);
    }
    writer.end();
    dumps.incrementAndGet();
    reply(out, "$" + dump.size());
    if (state == State.CUTS_DUMP) {
      out.write(dump.toByteArray(), 0, dump.size() - 1);
      out.close();
    } else {
      dump.writeTo(out);
      followers.add(out);
    }
  }

  private static void reply(OutputStream out, String line) throws IOException {
    out.write((line + "\r\n").getBytes(ISO_8859_1));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    restart(State.ABSENT);
  }
}
