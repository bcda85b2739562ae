package io.pontoon.node.command;

import io.pontoon.common.testing.RedisProcess;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The smallest client there can be: words out, raw replies in. */
final class RedisClient implements AutoCloseable {
  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  RedisClient(RedisProcess server, boolean resp3) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
    out = new java.io.BufferedOutputStream(socket.getOutputStream());
    call("HELLO", resp3 ? "3" : "2");
  }

  void send(byte[]... words) throws IOException {
    out.write(("*" + words.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
    for (byte[] word : words) {
      out.write(("$" + word.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
      out.write(word);
      out.write('\r');
      out.write('\n');
    }
  }

  void send(String... words) throws IOException {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.ISO_8859_1);
    }
    send(bytes);
  }

  byte[] receive() throws IOException {
    out.flush();
    return Replies.next(in);
  }

  byte[] call(String... words) throws IOException {
    send(words);
    return receive();
  }

  /**
   * A command carried out at a known moment: {@code from} and {@code to} are Redis's clock (ms)
   * before and after.
   */
  Timed callTimed(byte[]... words) throws IOException {
    send("MULTI");
    send("TIME");
    send(words);
    send("TIME");
    send("EXEC");
    receive();
    receive();
    byte[] queued = receive();
    receive();
    byte[] all = receive();
    if (queued[0] == '-') {
      return new Timed(0, 0, queued);
    }
    List<byte[]> replies = Replies.elements(all);
    return new Timed(millis(replies.get(0)), millis(replies.get(2)), replies.get(1));
  }

  private static long millis(byte[] time) {
    List<byte[]> parts = Replies.elements(time);
    return Long.parseLong(Replies.text(parts.get(0))) * 1000
        + Long.parseLong(Replies.text(parts.get(1))) / 1000;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  record Timed(long from, long to, byte[] reply) {}
}
