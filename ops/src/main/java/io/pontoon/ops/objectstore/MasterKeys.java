package io.pontoon.ops.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * The keys of a key file, which encrypt the random key of each object. The first key encrypts and
 * any of them decrypts, so a rotation adds a line at the top. Error messages never quote the file.
 */
@NullMarked
public final class MasterKeys {
  static final String HOW_TO_CREATE = "create one with 'openssl rand -hex 32 > archive.key'";

  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final Pattern LINE =
      Pattern.compile("(?:([\\w.-]{1,48})[\\s:=]+)?(?:(\\p{XDigit}{64})|([A-Za-z0-9+/]{43}=))");

  /**
   * One master key.
   *
   * @param name for messages; empty if the line has none
   * @param fingerprint identifies the key in an object's header, so a key may be renamed
   */
  record Key(String name, long fingerprint, SecretKey secret) {}

  private final List<Key> keys;
  private final String origin;

  private MasterKeys(List<Key> keys, String origin) {
    this.keys = List.copyOf(keys);
    this.origin = origin;
  }

  /** Reads a key file, or the only file of a directory, such as a mounted Kubernetes Secret. */
  public static MasterKeys read(Path file) throws StartupException {
    try (InputStream in = Files.newInputStream(Files.isDirectory(file) ? onlyFileIn(file) : file)) {
      return parse(new String(in.readNBytes(FILE_BYTES_MAX), UTF_8), file.toString());
    } catch (IOException unreadable) {
      throw StartupException.configuration(
          "archive.key-file: %s; name the archive's key file, or for a new archive %s"
              .formatted(ErrorText.of(unreadable), HOW_TO_CREATE),
          unreadable);
    }
  }

  private static Path onlyFileIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      List<Path> files =
          all.filter(file -> !String.valueOf(file.getFileName()).startsWith(".")).toList();
      if (files.size() != 1) {
        throw new IOException(directory + " is a directory with " + files.size() + " files, not 1");
      }
      return files.getFirst();
    }
  }

  /**
   * Parses the text of a key file.
   *
   * @param origin the file's name, for messages
   */
  public static MasterKeys parse(String text, String origin) throws StartupException {
    List<Key> keys = new ArrayList<>();
    List<String> lines = text.replace("\ufeff", "").lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher line = LINE.matcher(lines.get(i));
      if (line.matches()) {
        keys.add(key(line));
      } else if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        throw StartupException.configuration(
            "archive.key-file: %s:%d is not a key; a line holds an optional name, then 32 bytes in hex or base64; %s"
                .formatted(origin, i + 1, HOW_TO_CREATE));
      }
    }
    if (keys.isEmpty()) {
      throw StartupException.configuration(
          "archive.key-file: " + origin + " holds no key; " + HOW_TO_CREATE);
    }
    return new MasterKeys(keys, origin);
  }

  private static Key key(Matcher line) {
    byte[] bytes =
        line.group(2) != null
            ? HexFormat.of().parseHex(line.group(2))
            : Base64.getDecoder().decode(line.group(3));
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(bytes, "HmacSHA256"));
      long fingerprint = ByteBuffer.wrap(mac.doFinal("fingerprint".getBytes(UTF_8))).getLong();
      SecretKey secret = new SecretKeySpec(mac.doFinal("wrap".getBytes(UTF_8)), "AES");
      return new Key(line.group(1) == null ? "" : line.group(1), fingerprint, secret);
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError("every JDK has HMAC-SHA-256", impossible);
    }
  }

  Key first() {
    return keys.getFirst();
  }

  Optional<Key> find(long fingerprint) {
    return keys.stream().filter(key -> key.fingerprint() == fingerprint).findFirst();
  }

  String origin() {
    return origin;
  }
}
