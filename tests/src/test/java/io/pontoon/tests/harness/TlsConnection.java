package io.pontoon.tests.harness;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.local.TestAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSocket;

/** A client over TLS that sends inline commands and reads lines. One thread. */
public final class TlsConnection implements AutoCloseable {
  private final SSLSocket socket;
  private final BufferedReader in;

  private TlsConnection(SSLSocket socket) throws IOException {
    this.socket = socket;
    this.in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
  }

  /** Shows no certificate of its own. */
  public static TlsClient trusting(TestAuthority authority) {
    try {
      return TlsClient.of(
          PemFile.read("ca", authority.certificate("ca")).certificates(), null, null);
    } catch (StartupException e) {
      throw new AssertionError(e);
    }
  }

  public static TlsConnection open(int port, TlsClient tls) {
    return open("127.0.0.1", port, tls);
  }

  public static TlsConnection open(String host, int port, TlsClient tls) {
    try {
      Socket socket = new Socket(host, port);
      socket.setSoTimeout(RespConnection.ANSWER_WITHIN_MILLIS);
      socket.setTcpNoDelay(true);
      return new TlsConnection(tls.secure(socket, host));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public SSLSocket socket() {
    return socket;
  }

  /** The server's certificate. */
  public X509Certificate shown() {
    try {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The first line of the reply. */
  public String call(String command) {
    send(command + "\r\n");
    return line();
  }

  public void send(String text) {
    try {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Null at the end. */
  public String line() {
    try {
      return in.readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException gone) {
      // It is closed either way.
    }
  }
}
