package io.pontoon.common.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared secrets with which nodes and routers authenticate each other, one on each line of a
 * file. Two peers need only one secret in common, so listing an old and a new secret allows a
 * rotation on a running cluster. May be called on any thread.
 */
@NullMarked
public final class PeerSecret {
  public static final PeerSecret NONE = new PeerSecret(Path.of(""), false, List.of());

  /** The length of each of the {@link #proofs}. */
  public static final int PROOF_BYTES = 32;

  private static final Logger log = LoggerFactory.getLogger(PeerSecret.class);
  private static final String ALGORITHM = "HmacSHA256";

  /**
   * The minimum length of a secret. An eavesdropper can test guesses against a proof offline, at
   * any speed.
   */
  private static final int LENGTH_MIN = 16;

  private static final int SECRETS_MAX = 4;
  private static final int FILE_BYTES_MAX = 4096;

  /** How the other end of a link has answered the challenge. */
  public enum Outcome {
    OK,
    WRONG,
    MISSING
  }

  private final Map<Outcome, LongAdder> handshakes = new ConcurrentHashMap<>();
  private final Path file;
  private final boolean isRequired;
  private volatile List<String> secrets;
  private volatile String lastFailure = "";
  private volatile boolean isExposed;

  private PeerSecret(Path file, boolean isRequired, List<String> secrets) {
    this.file = file;
    this.isRequired = isRequired;
    this.secrets = secrets;
  }

  static PeerSecret open(TlsConfig config) throws StartupException {
    return config.has(TlsConfig.SECRET_FILE)
        ? open(
            config.get(TlsConfig.SECRET_FILE),
            config.get(TlsConfig.SECRET_MODE) == TlsConfig.Mode.REQUIRED)
        : NONE;
  }

  /** Reads the file; the exception names what is wrong with it, and never its content. */
  public static PeerSecret open(Path file, boolean isRequired) throws StartupException {
    PeerSecret secret = new PeerSecret(file, isRequired, read(file));
    // Loading the cryptographic provider would otherwise delay the first handshake on an event
    // loop.
    secret.proofs(new byte[0]);
    secret.checkMode();
    return secret;
  }

  private static List<String> read(Path file) throws StartupException {
    String where = TlsConfig.SECRET_FILE.name() + ": " + file;
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (IOException e) {
      throw StartupException.configuration(where + " cannot be read: " + ErrorText.of(e), e);
    }
    List<String> lines =
        new String(bytes, UTF_8)
            .replace("\ufeff", "")
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    if (bytes.length > FILE_BYTES_MAX
        || lines.isEmpty()
        || lines.size() > SECRETS_MAX
        || lines.stream().anyMatch(line -> line.length() < LENGTH_MIN)) {
      throw StartupException.configuration(
          "%s must hold 1 to %d lines of at least %d characters; use: openssl rand -hex 32"
              .formatted(where, SECRETS_MAX, LENGTH_MIN));
    }
    return lines;
  }

  /** Reads the file again. If it is invalid, the last valid content stays in force. */
  public void reload() {
    if (!isSet()) {
      return;
    }
    try {
      List<String> found = read(file);
      if (!found.equals(secrets)) {
        log.info("{} reloaded: {} secrets", file, found.size());
      }
      secrets = found;
      checkMode();
      lastFailure = "";
    } catch (StartupException e) {
      String failure = String.valueOf(e.getMessage());
      if (!failure.equals(lastFailure)) {
        log.warn("{}; the previous secrets stay in force", failure);
      }
      lastFailure = failure;
    }
  }

  /**
   * Warns if other users can access the file. It is not an error, because that would stop existing
   * deployments at their next restart.
   */
  private void checkMode() {
    boolean exposed = isOpenToOthers(file);
    if (exposed && !isExposed) {
      log.warn(
          "{}: other users can read or change {}; run: chmod 600 {}",
          TlsConfig.SECRET_FILE.name(),
          file,
          file);
    }
    isExposed = exposed;
  }

  /**
   * Whether other users can read or change the file. Read-only mounts are exempt, because
   * Kubernetes and Docker mount secrets with a mode that their user cannot change.
   */
  private static boolean isOpenToOthers(Path file) {
    try {
      return !Collections.disjoint(
              Files.getPosixFilePermissions(file), List.of(OTHERS_READ, OTHERS_WRITE, GROUP_WRITE))
          && !Files.getFileStore(file).isReadOnly();
    } catch (IOException | UnsupportedOperationException noMode) {
      return false;
    }
  }

  public void count(Outcome outcome) {
    handshakes.computeIfAbsent(outcome, _ -> new LongAdder()).increment();
  }

  public long counted(Outcome outcome) {
    LongAdder count = handshakes.get(outcome);
    return count == null ? 0 : count.sum();
  }

  public boolean isSet() {
    return !secrets.isEmpty();
  }

  /** Whether peers without a common secret are refused. */
  public boolean isRequired() {
    return isRequired;
  }

  /** One proof of the message for each secret. */
  public List<byte[]> proofs(byte[] message) {
    return secrets.stream().map(secret -> sign(secret, message)).toList();
  }

  private static byte[] sign(String secret, byte[] message) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no " + ALGORITHM, e);
    }
  }
}
