package io.pontoon.common.tls;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSL;
import io.pontoon.common.socket.PrivateMembers;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import javax.net.ssl.SSLEngine;

/**
 * Makes the other end's close_notify end only the input, as TLS 1.3 has it (RFC 8446, 6.1). The
 * JDK's engine does so itself. Netty's for BoringSSL would close the output too, and replies that
 * are under way would be lost; it leaves that out when it believes to have done it, which no public
 * method tells it. Used on the channel's event loop.
 */
final class CloseNotify {
  private static final Optional<VarHandle> RECEIVED_SHUTDOWN =
      PrivateMembers.field(
          ReferenceCountedOpenSslEngine.class,
          "receivedShutdown",
          boolean.class,
          "TLS uses the JDK's slower engine");

  private CloseNotify() {}

  /** Whether BoringSSL's engine can be made to keep its output open; else it must not be used. */
  static boolean supportsBoringSsl() {
    return RECEIVED_SHUTDOWN.isPresent();
  }

  /** Before the engine's first use. */
  static void keepOutputOpen(SSLEngine engine) {
    if (engine instanceof ReferenceCountedOpenSslEngine boring) {
      RECEIVED_SHUTDOWN.orElseThrow().set(boring, true);
    }
  }

  /** Whether one has come of which Netty, for that reason, tells no handler. */
  static boolean hasComeUntold(SSLEngine engine) {
    long ssl = engine instanceof ReferenceCountedOpenSslEngine boring ? boring.sslPointer() : 0;
    return ssl != 0 && (SSL.getShutdown(ssl) & SSL.SSL_RECEIVED_SHUTDOWN) != 0;
  }
}
