package io.pontoon.common.tls;

import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSL;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import javax.net.ssl.SSLEngine;

/**
 * Makes the other end's close_notify end only the input, as TLS 1.3 has it (RFC 8446, 6.1). The
 * JDK's engine does so itself. Netty's for BoringSSL would close the output too, and replies that
 * are under way would be lost; it leaves that out when it believes to have done it, which no public
 * method tells it. Used on the channel's event loop.
 */
final class CloseNotify {
  private static final VarHandle RECEIVED_SHUTDOWN;

  static {
    try {
      RECEIVED_SHUTDOWN =
          MethodHandles.privateLookupIn(ReferenceCountedOpenSslEngine.class, MethodHandles.lookup())
              .findVarHandle(
                  ReferenceCountedOpenSslEngine.class, "receivedShutdown", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private CloseNotify() {}

  /** Before the engine's first use. */
  static void keepOutputOpen(SSLEngine engine) {
    if (engine instanceof ReferenceCountedOpenSslEngine boring) {
      RECEIVED_SHUTDOWN.set(boring, true);
    }
  }

  /** Whether one has come of which Netty, for that reason, tells no handler. */
  static boolean hasComeUntold(SSLEngine engine) {
    long ssl = engine instanceof ReferenceCountedOpenSslEngine boring ? boring.sslPointer() : 0;
    return ssl != 0 && (SSL.getShutdown(ssl) & SSL.SSL_RECEIVED_SHUTDOWN) != 0;
  }
}
