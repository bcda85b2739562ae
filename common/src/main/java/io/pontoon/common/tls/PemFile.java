package io.pontoon.common.tls;

import io.pontoon.common.config.StartupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a PEM file (RFC 7468) held when it was read. Every error names the setting or option and the
 * file, and nothing of what is in it. Immutable.
 */
public final class PemFile {
  /** Several times a system's whole list of authorities. */
  private static final int BYTES_MAX = 1 << 20;

  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final int DER_SEQUENCE = 0x30;
  private static final int DER_OCTET_STRING = 0x04;
  private static final byte[] DER_ZERO = {0x02, 1, 0};

  private record Block(String label, String base64) {}

  private final String origin;
  private final String text;

  private PemFile(String origin, String text) {
    this.origin = origin;
    this.text = text;
  }

  /**
   * @param setting or option that names the file
   * @throws StartupException when it cannot be read
   */
  public static PemFile read(String setting, Path file) throws StartupException {
    String origin = setting + ": " + file;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw StartupException.configuration(origin + ": too large for a PEM file");
      }
      return new PemFile(origin, new String(bytes, StandardCharsets.ISO_8859_1));
    } catch (NoSuchFileException e) {
      throw StartupException.configuration(origin + ": no such file", e);
    } catch (AccessDeniedException e) {
      throw StartupException.configuration(origin + ": permission denied", e);
    } catch (IOException e) {
      throw StartupException.configuration(origin + ": cannot be read: " + e.getMessage(), e);
    }
  }

  /** Its certificates in their order: at least one. */
  public List<X509Certificate> certificates() throws StartupException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks("CERTIFICATE")) {
        found.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(decode(block))));
      }
    } catch (CertificateException e) {
      throw refused("a certificate in it is damaged");
    }
    if (found.isEmpty()) {
      throw refused("it holds no certificate as PEM (BEGIN CERTIFICATE)");
    }
    return List.copyOf(found);
  }

  /** The private key of this certificate: RSA, EC or EdDSA, as PKCS #8, PKCS #1 or SEC 1. */
  public PrivateKey keyOf(X509Certificate certificate) throws StartupException {
    List<Block> keys = blocks("PRIVATE KEY");
    if (keys.isEmpty()) {
      throw refused("it holds no private key as PEM (BEGIN PRIVATE KEY)");
    }
    Block block = keys.getFirst();
    if (block.label.startsWith("ENCRYPTED") || block.base64.contains("ENCRYPTED")) {
      throw refused("the key has a passphrase; remove it with 'openssl pkey'");
    }
    PublicKey shown = certificate.getPublicKey();
    byte[] pkcs8 = block.label.equals("PRIVATE KEY") ? decode(block) : pkcs8(decode(block), shown);
    String mismatch =
        "it is not the key of the certificate of " + certificate.getSubjectX500Principal();
    try {
      PrivateKey key =
          KeyFactory.getInstance(shown.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (!arePair(key, shown)) {
        throw refused(mismatch);
      }
      return key;
    } catch (GeneralSecurityException | RuntimeException e) { // a damaged key fails in many ways
      throw refused(mismatch);
    }
  }

  private boolean arePair(PrivateKey key, PublicKey shown)
      throws GeneralSecurityException, StartupException {
    Signature signature =
        Signature.getInstance(
            switch (shown.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
              default -> throw refused("the key must be RSA, EC or EdDSA");
            });
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    return signature.verify(signed);
  }

  /**
   * Wraps a PKCS #1 or SEC 1 key, as cert-manager writes them, as PKCS #8 (RFC 5208), the only form
   * that the JDK reads. The algorithm identifier is the first element of the public key's encoding.
   */
  private static byte[] pkcs8(byte[] key, PublicKey shown) {
    byte[] info = shown.getEncoded();
    int from = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
    byte[] algorithm = Arrays.copyOfRange(info, from, from + 2 + (info[from + 1] & 0x7f));
    return der(DER_SEQUENCE, DER_ZERO, algorithm, der(DER_OCTET_STRING, key));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** The blocks whose label ends so. A file that ends within any block is refused. */
  private List<Block> blocks(String kind) throws StartupException {
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      int end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
      if (end < 0) {
        throw refused("it is truncated");
      }
      if (begin.group(1).endsWith(kind)) {
        blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
      }
    }
    return blocks;
  }

  private byte[] decode(Block block) throws StartupException {
    try {
      return Base64.getDecoder().decode(block.base64.replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw refused("it is damaged: not Base64");
    }
  }

  String origin() {
    return origin;
  }

  StartupException refused(String why) {
    return StartupException.configuration(origin + ": " + why);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PemFile file && origin.equals(file.origin) && text.equals(file.text);
  }

  @Override
  public int hashCode() {
    return origin.hashCode();
  }
}
