package io.pontoon.common.tls;

import io.pontoon.common.config.StartupException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A certificate, its chain and its private key. It is shown whichever authorities the other end
 * names, as OpenSSL does, so that a refusal says what is wrong with it. Immutable.
 */
public final class Identity extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";

  private final List<X509Certificate> chain;
  private final PrivateKey key;

  /**
   * @throws StartupException when a file is damaged, or the key is another certificate's
   */
  public Identity(PemFile certificate, PemFile key) throws StartupException {
    this(certificate.certificates(), key);
  }

  Identity(List<X509Certificate> chain, PemFile key) throws StartupException {
    this.chain = chain;
    this.key = key.keyOf(chain.getFirst());
  }

  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** The certificate first, then those that lead to its authority. */
  public X509Certificate[] chain() {
    return chain.toArray(X509Certificate[]::new);
  }

  public PrivateKey key() {
    return key;
  }

  private String aliasFor(String... keyTypes) {
    return List.of(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain();
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return aliasFor(keyTypes);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return aliasFor(keyTypes);
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return aliasFor(keyType);
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return aliasFor(keyType);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return aliasFor(keyType) == null ? null : new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return getClientAliases(keyType, issuers);
  }
}
