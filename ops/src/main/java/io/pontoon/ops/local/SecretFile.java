package io.pontoon.ops.local;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The generated peer secret in a cluster's directory. */
@NullMarked
public final class SecretFile {
  public static final String NAME = "peer.secret";

  private static final int BYTES = 32;

  private SecretFile() {}

  /**
   * Returns the secret file in {@code dir}. If there is none, creates one that only its owner may
   * read.
   */
  public static Path in(Path dir) throws StartupException {
    Path file = dir.toAbsolutePath().resolve(NAME);
    if (Files.exists(file)) {
      return file;
    }
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    try {
      Files.createDirectories(dir);
      Path next = Files.createTempFile(dir, ".next", ".secret");
      Files.writeString(next, HexFormat.of().formatHex(secret) + "\n");
      return Files.move(next, file);
    } catch (IOException e) {
      throw StartupException.storage("cannot write " + file + ": " + ErrorText.of(e), e);
    }
  }

  /**
   * Adds the generated secret file to the settings, unless the settings already name a secret file.
   * An existing cluster that was created without a secret gets none, because other processes may
   * have joined the cluster without one.
   */
  public static void turnOn(Path dir, Map<String, String> settings) throws StartupException {
    boolean isNew = !Files.exists(dir.resolve(Layout.FILE));
    if (!settings.containsKey(TlsConfig.SECRET_FILE.name())
        && (isNew || Files.exists(dir.resolve(NAME)))) {
      settings.put(TlsConfig.SECRET_FILE.name(), in(dir).toString());
    }
  }
}
