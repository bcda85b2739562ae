package io.pontoon.common.tls;

import io.pontoon.common.config.StartupException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles expired certificates in a chain file. Bundles often keep an old cross-signed root or a
 * replaced intermediate, which the other end does not need for a valid path.
 */
@NullMarked
final class ChainExpiry {
  private static final Logger log = LoggerFactory.getLogger(ChainExpiry.class);

  private ChainExpiry() {}

  /**
   * Returns the file's chain without its expired certificates.
   *
   * @throws StartupException if the first certificate has expired. Also thrown if the intermediate
   *     that issued the first certificate has expired, unless the file or {@code authorities} holds
   *     a valid replacement
   */
  static List<X509Certificate> withoutExpired(
      PemFile file, List<X509Certificate> authorities, Instant now) throws StartupException {
    List<X509Certificate> chain = file.certificates();
    X509Certificate own = chain.getFirst();
    if (hasExpired(own, now)) {
      throw file.refused("it expired at " + end(own) + "; renew it (" + subject(own) + ")");
    }
    boolean hasValidIssuer =
        Stream.concat(chain.stream(), authorities.stream())
            .anyMatch(other -> isIssuer(other, own) && !hasExpired(other, now));
    List<X509Certificate> valid = new ArrayList<>();
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate each = chain.get(i);
      String expired =
          "certificate " + (i + 1) + " (" + subject(each) + ") expired at " + end(each);
      if (!hasExpired(each, now)) {
        valid.add(each);
      } else if (!hasValidIssuer && isIssuer(each, own) && !isIssuer(each, each)) {
        throw file.refused(expired + ", and it issued the first one; renew it");
      } else {
        log.warn("{}: {} and is not sent; remove or renew it", file.origin(), expired);
      }
    }
    return List.copyOf(valid);
  }

  /**
   * The time from which a certificate chain is valid. That is when its first certificate, an issuer
   * of that certificate, and an authority have all become valid. Among several issuers or
   * authorities, the one that becomes valid first counts.
   */
  static Instant start(List<X509Certificate> chain, List<X509Certificate> authorities) {
    X509Certificate own = chain.getFirst();
    return Collections.max(
        List.of(
            earliest(Stream.of(own)),
            earliest(
                Stream.concat(chain.stream(), authorities.stream())
                    .filter(other -> isIssuer(other, own))),
            earliest(authorities.stream())));
  }

  private static Instant earliest(Stream<X509Certificate> certificates) {
    return certificates
        .map(each -> each.getNotBefore().toInstant())
        .min(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }

  private static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
    return issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal());
  }

  private static boolean hasExpired(X509Certificate certificate, Instant now) {
    return end(certificate).isBefore(now);
  }

  private static Instant end(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant();
  }

  private static String subject(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().toString();
  }
}
