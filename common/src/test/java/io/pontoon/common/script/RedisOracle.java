package io.pontoon.common.script;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.testing.RedisProcess;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The {@code redis-server} on the path, and a connection to it. */
final class RedisOracle implements AutoCloseable {
  private final RedisProcess server;
  private final Socket socket;
  private final InputStream in;
  private final RespWriter request = new RespWriter(4096);
  private int queued;
  private boolean resp3;

  RedisOracle() throws IOException {
    server = new RedisProcess();
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    in = new BufferedInputStream(socket.getInputStream());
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
      socket.getOutputStream().write(request.toBytes());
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
    server.close();
    socket.close();
  }
}
