package io.pontoon.tests.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.ops.backup.BackupFile;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.CommandReader;
import io.pontoon.tests.harness.Target;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A mock Redis master with the data types for which Redis needs modules. A Pontoon cluster holds
 * its data and answers its reads, a backup serves as its snapshot, and writes are replicated as
 * they were sent.
 */
final class MockMaster implements AutoCloseable {
  private static final String ID = "1".repeat(40);

  private final Target data;
  private final Path directory;
  private final ServerSocket listener;
  private final Set<String> denied = ConcurrentHashMap.newKeySet();
  private final List<OutputStream> replicas = new ArrayList<>();
  private long offset;

  MockMaster(Target data, Path directory) throws IOException {
    this.data = data;
    this.directory = directory;
    listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Answers these commands with NOPERM. */
  void deny(List<String> commands) {
    denied.addAll(commands);
  }

  /** Executes and replicates a write, even if it fails. */
  synchronized void write(String... words) {
    RedisCluster.call(data, words);
    byte[] bytes = RespConnection.encode(List.of(words));
    offset += bytes.length;
    replicas.removeIf(replica -> !send(replica, bytes));
  }

  private static boolean send(OutputStream to, byte[] bytes) {
    try {
      to.write(bytes);
      return true;
    } catch (IOException gone) {
      return false;
    }
  }

  /** A dump of the data, with the compaction rules. */
  synchronized Path save() throws IOException {
    Path file = Files.createTempDirectory(directory, "snapshot").resolve("dump.rdb");
    new BackupFile(RunningImport.at(data.port()), file).save();
    return file;
  }

  private void accept() {
    try {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        Thread.ofPlatform().daemon().start(() -> serve(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket client) {
    try (client;
        RespConnection backend = data.connect()) {
      InputStream bytes = client.getInputStream();
      RdbInput in = new RdbInput((to, at, most) -> read(bytes, to, at, most), 0);
      while (!in.isAtEnd()) {
        List<String> words =
            CommandReader.next(in).stream().map(word -> new String(word, ISO_8859_1)).toList();
        answer(words, backend, client.getOutputStream());
      }
    } catch (IOException | UncheckedIOException closed) {
      // The import has closed the connection.
    }
  }

  static int read(InputStream from, byte[] to, int at, int most) {
    try {
      return from.read(to, at, most);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void answer(List<String> words, RespConnection backend, OutputStream out)
      throws IOException {
    String line = String.join(" ", words);
    if (denied.contains(words.getFirst()) || line.startsWith("HELLO")) {
      out.write(bytes("-NOPERM this user may not run the command\r\n"));
    } else if (line.startsWith("REPLCONF")) {
      out.write(bytes(line.startsWith("REPLCONF ACK") ? "" : "+OK\r\n"));
    } else if (line.startsWith("PSYNC")) {
      synchronize(out);
    } else if (line.matches("INFO (server|replication)")) {
      String info = info();
      out.write(bytes("$" + info.length() + "\r\n" + info + "\r\n"));
    } else {
      backend.send(RespConnection.encode(words));
      out.write(backend.readRaw());
    }
  }

  private synchronized String info() {
    return "redis_mode:standalone\r\nmaster_replid:" + ID + "\r\nmaster_repl_offset:" + offset;
  }

  private synchronized void synchronize(OutputStream replica) throws IOException {
    byte[] snapshot = Files.readAllBytes(save());
    replica.write(bytes("+FULLRESYNC " + ID + " " + offset + "\r\n$" + snapshot.length + "\r\n"));
    replica.write(snapshot);
    replicas.add(replica);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
