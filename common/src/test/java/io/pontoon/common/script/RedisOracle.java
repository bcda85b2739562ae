package io.pontoon.common.script;

import io.pontoon.common.resp.RespWriter;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The {@code redis-server} on the path, and a connection to it by a Unix socket. */
final class RedisOracle implements AutoCloseable {
  private final Process process;
  private final SocketChannel channel;
  private final InputStream in;
  private final RespWriter request = new RespWriter(4096);
  private int queued;
  private boolean resp3;

  RedisOracle(Path directory) throws IOException {
    Path socket = directory.resolve("redis");
    ProcessBuilder builder =
        new ProcessBuilder(
                "redis-server",
                "--port",
                "0",
                "--unixsocket",
                socket.toString(),
                "--save",
                "",
                "--enable-debug-command",
                "yes")
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C"); // Lua compares strings by the locale.
    process = builder.start();
    if (process
        .inputReader()
        .lines()
        .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("ready to accept connections"))) {
      throw new IOException("redis-server did not start");
    }
    process.inputReader().close();
    channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    in = new BufferedInputStream(Channels.newInputStream(channel));
  }

  static boolean isInstalled() {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "redis-server")));
  }

  /** Has a command sent with the next call, and its reply skipped. */
  void queue(String... words) {
    request.array(words.length);
    Arrays.stream(words).forEach(request::bulk);
    queued++;
  }

  /** The raw reply in this protocol. */
  String call(boolean inResp3, List<String> words) {
    if (inResp3 != resp3) {
      resp3 = inResp3;
      queue("hello", resp3 ? "3" : "2");
    }
    return call(words.toArray(String[]::new));
  }

  String call(String... words) {
    queue(words);
    try {
      channel.write(ByteBuffer.wrap(request.toBytes()));
      request.truncate(0);
      while (--queued > 0) {
        receive();
      }
      return receive();
    } catch (IOException e) {
      throw new UncheckedIOException(String.join(" ", words), e);
    }
  }

  private String receive() throws IOException {
    StringBuilder reply = new StringBuilder();
    for (int owed = 1; owed > 0; owed--) {
      String line = line();
      // Redis 7.2 leaves line ends in the errors of scripts, which breaks the protocol.
      reply.append(line.replace('\n', ' ').replace('\r', ' ')).append("\r\n");
      int size = "$=*~%".indexOf(line.charAt(0)) < 0 ? -1 : Integer.parseInt(line.substring(1));
      if (size >= 0) {
        switch (line.charAt(0)) {
          case '$', '=' ->
              reply.append(new String(in.readNBytes(size + 2), StandardCharsets.ISO_8859_1));
          case '%' -> owed += 2 * size;
          default -> owed += size;
        }
      }
    }
    return reply.toString();
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.indexOf("\r\n", line.length() - 2) < 0) {
      int c = in.read();
      if (c < 0) {
        throw new EOFException("redis-server has gone");
      }
      line.append((char) c);
    }
    return line.substring(0, line.length() - 2);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    channel.close();
  }
}
