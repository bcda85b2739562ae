package io.pontoon.common.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The names in a certificate, and the JDK's objects that trust and show certificates. */
final class Certificates {
  /** The type of a subject alternative name that is a DNS name (RFC 5280, 4.2.1.6). */
  private static final Integer DNS_NAME = 2;

  private Certificates() {}

  /** Whether this is one of its DNS names, letter for letter: a wildcard stands for nothing. */
  static boolean hasDnsName(X509Certificate certificate, String name) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .anyMatch(
                  one -> DNS_NAME.equals(one.get(0)) && name.equalsIgnoreCase((String) one.get(1)));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** The common name of its subject; null when it has none, or several. */
  static String commonName(X509Certificate certificate) {
    try {
      List<Object> names =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream()
                  .filter(part -> part.getType().equalsIgnoreCase("CN"))
                  .map(Rdn::getValue)
                  .toList();
      return names.size() == 1 && names.getFirst() instanceof String name ? name : null;
    } catch (InvalidNameException e) {
      return null;
    }
  }

  /** Trusts these and what they have signed; with null, the authorities that the JDK knows. */
  static X509TrustManager trusting(List<X509Certificate> anchors) {
    try {
      KeyStore store = null;
      if (anchors != null) {
        store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (X509Certificate anchor : anchors) {
          store.setCertificateEntry(Integer.toString(store.size()), anchor);
        }
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK cannot verify certificates", e);
    }
  }

  /** {@code own}: null to show no certificate. */
  static SSLContext context(Identity own, X509TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own == null ? null : new KeyManager[] {own}, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }
}
