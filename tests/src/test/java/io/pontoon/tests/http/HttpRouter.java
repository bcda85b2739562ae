package io.pontoon.tests.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A router with its HTTP port in this process, and one keep-alive connection to that port. */
final class HttpRouter implements AutoCloseable {
  record Response(int status, Map<String, String> headers, String latin1) {
    byte[] bytes() {
      return latin1.getBytes(ISO_8859_1);
    }

    String text() {
      return new String(bytes(), UTF_8);
    }

    JsonObject json() {
      return JsonParser.parseString(text()).getAsJsonObject();
    }

    /** The status and body as one text, with single quotes in place of double quotes. */
    String shown() {
      return status + " " + text().replace('"', '\'');
    }
  }

  private final Router router;
  private final MetricsServer server;
  private Socket socket;

  HttpRouter(int nodePort, Map<String, String> settings) throws StartupException {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("cluster.nodes", "1@127.0.0.1:" + nodePort);
    all.put("router.port", "0");
    all.put("router.loops", "1");
    all.put("router.deadline", "5m");
    router = Router.start(RouterConfig.read(null, Map.of(), all));
    server =
        MetricsServer.start(
            "127.0.0.1", 0, List.of(), () -> null, MetricsServer.Readers.ANYBODY, router.http());
    Await.until("the router is ready", Await.PATIENCE, router::isReady);
  }

  int port() {
    return server.port();
  }

  int respPort() {
    return router.port();
  }

  /** Runs a command at the RESP port. */
  String resp(String... command) {
    try (RespConnection connection = RespConnection.open(router.port())) {
      return connection.call(command).text();
    }
  }

  static String basic(String credentials) {
    return "Authorization: Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  /**
   * Sends a request. {@code line} has the method and target. No {@code Host} header is sent unless
   * one is given.
   */
  Response send(String line, byte[] body, String... headers) {
    StringBuilder head = new StringBuilder(line + " HTTP/1.1\r\nContent-Length: " + body.length);
    List.of(headers).forEach(header -> head.append("\r\n").append(header));
    try {
      if (socket == null || isClosedByServer()) {
        disconnect();
        socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port());
        socket.setTcpNoDelay(true);
      }
      socket.setSoTimeout(RespConnection.ANSWER_WITHIN_MILLIS);
      socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
      socket.getOutputStream().write(body);
      Response response = read(socket.getInputStream());
      if ("close".equals(response.headers.get("connection"))) {
        disconnect();
      }
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Whether the server has closed the connection as idle, which any pause can cause on a busy
   * machine.
   */
  private boolean isClosedByServer() throws IOException {
    socket.setSoTimeout(1);
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException open) {
      return false;
    }
  }

  static Response read(InputStream in) throws IOException {
    int status = Integer.parseInt(line(in).substring(9, 12));
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0], parts[1]);
    }
    return new Response(
        status,
        headers,
        new String(
            in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))),
            ISO_8859_1));
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.write(next);
    }
    return line.toString(ISO_8859_1).strip();
  }

  private void disconnect() throws IOException {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }

  @Override
  public void close() throws IOException {
    disconnect();
    server.close();
    router.close();
  }
}
