package io.pontoon.common.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.pontoon.common.config.TlsConfig;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

/**
 * Makes the TLS engines for one set of credentials: BoringSSL's where it can, since the JDK's costs
 * several times as much for each record, and far more until it is compiled. Certificates are
 * verified by the JDK with both. Any thread.
 */
final class Engines {
  private static final List<String> PEER_PROTOCOLS = List.of("TLSv1.3");
  private static final List<String> CLIENT_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** Forward secrecy and authenticated encryption only; the cheapest first. */
  private static final List<String> CIPHER_SUITES =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /** Sessions that can be resumed, where the client keeps no ticket of its own. */
  private static final int SESSIONS_MAX = 1_024;

  private static final int SESSION_SECONDS = 3_600;
  private static final int LARGEST_CURVE_BITS = 384;

  /** A bit of the key usage (RFC 5280, 4.2.1.3). */
  private static final int DIGITAL_SIGNATURE = 0;

  private final SslProvider provider;
  private final SslContext accepting;

  /** Null for clients, to whom nobody connects. */
  private final SslContext connecting;

  Engines(Identity own, X509TrustManager trust, TlsConfig config, Use use) throws SSLException {
    boolean boring =
        config.get(TlsConfig.ENGINE) == TlsConfig.Engine.AUTO
            && suitsBoringSsl(own.certificate())
            && OpenSsl.isAvailable()
            && CloseNotify.supportsBoringSsl();
    this.provider = boring ? SslProvider.OPENSSL : SslProvider.JDK;
    // Else the key is converted anew for each handshake.
    KeyManagerFactory keys =
        boring
            ? new OpenSslCachingX509KeyManagerFactory(new KeyManagerFactoryWrapper(own))
            : new KeyManagerFactoryWrapper(own);
    this.accepting =
        build(SslContextBuilder.forServer(keys).clientAuth(clientAuth(config, use)), trust, use);
    this.connecting =
        use == Use.PEERS ? build(SslContextBuilder.forClient().keyManager(keys), trust, use) : null;
  }

  /**
   * As Netty builds it, it neither offers nor verifies signatures by EdDSA or the curve P-521. And
   * it shows no certificate whose key is not meant for signing.
   */
  private static boolean suitsBoringSsl(X509Certificate own) {
    boolean[] usage = own.getKeyUsage();
    if (usage != null && !usage[DIGITAL_SIGNATURE]) {
      return false;
    }
    PublicKey key = own.getPublicKey();
    return key instanceof ECKey curve
        ? curve.getParams().getOrder().bitLength() <= LARGEST_CURVE_BITS
        : key.getAlgorithm().equals("RSA");
  }

  private static ClientAuth clientAuth(TlsConfig config, Use use) {
    return switch (use == Use.PEERS
        ? TlsConfig.ClientAuth.YES
        : config.get(TlsConfig.CLIENTS_AUTH)) {
      case YES -> ClientAuth.REQUIRE;
      case OPTIONAL -> ClientAuth.OPTIONAL;
      case NO -> ClientAuth.NONE;
    };
  }

  private SslContext build(SslContextBuilder builder, X509TrustManager trust, Use use)
      throws SSLException {
    return builder
        .sslProvider(provider)
        .trustManager(provider == SslProvider.JDK ? trust : new ChainTrust(trust))
        .endpointIdentificationAlgorithm(null) // a peer is known by tls.peers.name, not by its host
        .protocols(use == Use.PEERS ? PEER_PROTOCOLS : CLIENT_PROTOCOLS)
        .ciphers(CIPHER_SUITES)
        .sessionCacheSize(SESSIONS_MAX)
        .sessionTimeout(SESSION_SECONDS)
        .build();
  }

  /** The handler must go to a pipeline, which frees its engine. */
  SslHandler newHandler(boolean connects, ByteBufAllocator allocator, Executor tasks) {
    return (connects ? connecting : accepting).newHandler(allocator, tasks);
  }

  /** Whose they are, for the log. */
  String name() {
    return provider == SslProvider.JDK ? "the JDK" : "BoringSSL";
  }
}
