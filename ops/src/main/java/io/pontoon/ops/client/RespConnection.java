package io.pontoon.ops.client;

import io.pontoon.common.config.HostPort;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLSocket;

/**
 * A blocking connection that speaks RESP, plain enough to send what no client library would, and to
 * return the very bytes that came. Failures are {@link ServerException}s. One thread may send while
 * another reads, and any thread may close it.
 */
public final class RespConnection implements AutoCloseable {
  /** Far above any deadline that a command may have: who waits so long was forgotten. */
  public static final int ANSWER_WITHIN_MILLIS = 300_000;

  private final String server;

  /** Beneath TLS, whose own close would wait for a thread that writes. */
  private final Socket socket;

  private final InputStream in;
  private final OutputStream out;
  private final ReplyParser replies;

  /** With TLS 1.3, a server that rejects the client closes only after the handshake. */
  private volatile boolean awaitsTlsVerdict;

  private RespConnection(String server, Socket socket, Socket secured) throws IOException {
    this.server = server;
    this.socket = socket;
    this.awaitsTlsVerdict = secured instanceof SSLSocket;
    this.in = new BufferedInputStream(secured.getInputStream(), 1 << 16);
    this.out = secured.getOutputStream();
    this.replies = new ReplyParser(in);
  }

  public static RespConnection open(int port) {
    return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10_000);
  }

  /** A connection that must stand within so many milliseconds. */
  public static RespConnection open(InetSocketAddress address, int millis) {
    return open(address, Access.OPEN, millis, ANSWER_WITHIN_MILLIS);
  }

  /**
   * Connects, with TLS and a login if {@code access} has them.
   *
   * @param replyMillis the timeout of each read; 0 for none
   */
  static RespConnection open(
      InetSocketAddress address, Access access, int connectMillis, int replyMillis) {
    String host = address.getHostString();
    String server = new HostPort(host, address.getPort()).toString();
    Socket socket = new Socket();
    try {
      socket.connect(address, connectMillis);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(replyMillis);
      RespConnection connection = new RespConnection(server, socket, access.secure(socket, host));
      if (access.login() != null) {
        connection.ask(access.login());
      }
      return connection;
    } catch (IOException e) {
      abandon(socket);
      throw new ServerException("cannot connect to " + server, e);
    } catch (ServerException refused) {
      abandon(socket);
      throw refused;
    }
  }

  private static void abandon(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed either way.
    }
  }

  /** From now on a reply must begin within so many milliseconds. */
  public RespConnection within(int millis) {
    try {
      socket.setSoTimeout(millis);
      return this;
    } catch (IOException e) {
      throw new ServerException(server + " is gone", e);
    }
  }

  /** A command as an array of bulk strings; each character of an argument is one byte. */
  public static byte[] encode(List<String> command) {
    CommandBytes bytes = new CommandBytes().begin(command.size());
    command.forEach(argument -> bytes.add(argument.getBytes(StandardCharsets.ISO_8859_1)));
    return Arrays.copyOf(bytes.array(), bytes.length());
  }

  public void send(byte[] bytes) {
    send(bytes, bytes.length);
  }

  public void send(CommandBytes commands) {
    send(commands.array(), commands.length());
  }

  /** Each character of an argument is one byte. */
  public void send(String... command) {
    send(encode(List.of(command)));
  }

  private void send(byte[] bytes, int count) {
    try {
      out.write(bytes, 0, count);
    } catch (IOException e) {
      throw failed(server + " is gone", e);
    }
  }

  /** Returns the reply, also if it is an error. Each character of an argument is one byte. */
  public Reply call(String... command) {
    send(command);
    return read();
  }

  /**
   * Sends the words as UTF-8, and returns the reply.
   *
   * @throws ServerException also if the reply is an error
   */
  public Reply ask(String... words) {
    CommandBytes command = new CommandBytes().begin(words.length);
    List.of(words).forEach(command::add);
    send(command);
    return expect(words[0]);
  }

  /**
   * Reads the reply to the command of this name.
   *
   * @throws ServerException also if the reply is an error
   */
  public Reply expect(String name) {
    Reply reply = read();
    if (reply.isError()) {
      throw new ServerException(server + " answers " + name + " with", reply.utf8());
    }
    return reply;
  }

  /** Whether the server has closed the connection. Waits up to a millisecond. */
  public boolean hasEnded() {
    try {
      int timeout = socket.getSoTimeout();
      socket.setSoTimeout(1);
      try {
        in.mark(1);
        boolean ended = in.read() < 0;
        in.reset();
        return ended;
      } finally {
        socket.setSoTimeout(timeout);
      }
    } catch (IOException e) {
      return !(e instanceof java.net.SocketTimeoutException);
    }
  }

  /** The next reply. */
  public Reply read() {
    return reading(replies::read);
  }

  /** The next reply, or an error in place of a string of more than {@code bytesMax}. */
  public Reply readUpTo(long bytesMax) {
    return reading(() -> replies.readUpTo(bytesMax));
  }

  /** The first line of the next reply. What follows it is to be read with {@link #readBytes}. */
  public String readHead() {
    return reading(replies::line);
  }

  /** So many bytes, of a reply too large to hold. */
  public byte[] readBytes(int count) {
    return reading(() -> replies.bytes(count));
  }

  /** The next reply's bytes, as they came. */
  public byte[] readRaw() {
    return reading(replies::readRaw);
  }

  /** The unread input, for a connection that switches to another protocol. */
  public InputStream input() {
    return in;
  }

  private interface Read<T> {
    T read() throws IOException;
  }

  private <T> T reading(Read<T> step) {
    try {
      T value = step.read();
      if (awaitsTlsVerdict) {
        awaitsTlsVerdict = false;
      }
      return value;
    } catch (IOException e) {
      throw failed("cannot read from " + server, e);
    }
  }

  private ServerException failed(String action, IOException cause) {
    boolean isRejected = awaitsTlsVerdict && !(cause instanceof SocketTimeoutException);
    return new ServerException(
        isRejected
            ? server
                + " closed the connection after the TLS handshake, perhaps for want of a valid"
                + " client certificate"
            : action,
        cause);
  }

  /** Reads until the other side closes; returns what it said before. */
  public String readToEnd() {
    try {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (SocketTimeoutException e) {
      throw new ServerException(server + " keeps the connection open", e);
    } catch (IOException e) {
      // Reset: the other side closed while bytes of ours were still unread there.
      return "";
    }
  }

  @Override
  public void close() {
    abandon(socket);
  }
}
