package io.pontoon.common.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** TLS on blocking sockets, for the command line's tools. Immutable. */
public final class TlsClient {
  private static final int REASON_MAX = 200;

  private final SSLContext context;
  private final boolean checksName;

  /** Null: the host that is connected to. */
  private final String serverName;

  private TlsClient(SSLContext context, boolean checksName, String serverName) {
    this.context = context;
    this.checksName = checksName;
    this.serverName = serverName;
  }

  /**
   * Trusts a server whose certificate is signed by one of these authorities and has its name.
   *
   * @param authorities null: those that the JDK knows
   * @param own null to show no certificate
   * @param serverName null: the host that is connected to
   */
  public static TlsClient of(List<X509Certificate> authorities, Identity own, String serverName) {
    return new TlsClient(
        Certificates.context(own, Certificates.trusting(authorities)), true, serverName);
  }

  /**
   * For who may read a server's own files; null when it has no TLS for clients.
   *
   * @throws StartupException when they cannot be read
   */
  public static TlsClient ofOwnServer(TlsConfig config) throws StartupException {
    if (!config.has(TlsConfig.CLIENTS_CERT)) {
      return null;
    }
    Credentials.Files files = Credentials.Files.read(config, Use.CLIENTS);
    return pinned(new Identity(files.certificate(), files.key()));
  }

  /** Trusts this certificate alone, under any name, and shows it when asked for one. */
  static TlsClient pinned(Identity server) {
    return new TlsClient(
        Certificates.context(server, Certificates.trusting(List.of(server.certificate()))),
        false,
        null);
  }

  /**
   * Shakes hands on a connected socket, within that socket's timeout.
   *
   * @throws SSLHandshakeException when either end refuses the other; the message says why
   */
  public SSLSocket secure(Socket socket, String host) throws IOException {
    String name = serverName == null ? host : serverName;
    SSLSocket secured =
        (SSLSocket) context.getSocketFactory().createSocket(socket, name, socket.getPort(), true);
    if (checksName) {
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secured.setSSLParameters(parameters);
    }
    try {
      secured.startHandshake();
    } catch (SSLException refused) {
      throw new SSLHandshakeException("TLS: " + reason(refused), refused);
    }
    return secured;
  }

  /**
   * The innermost cause, as one short line. Netty's text for bytes that are not TLS quotes them,
   * and they may be a password.
   */
  static String reason(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof NotSslRecordException) {
      return "it sent something that is not TLS";
    }
    String text =
        cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    return text.substring(0, Math.min(text.length(), REASON_MAX)).replaceAll("\\p{Cntrl}", " ");
  }

  /** For a client that makes its own handshake, and checks the host's name itself. */
  public SSLContext context() {
    return context;
  }
}
