package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.UserPath;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Opens an object store by its URL. */
@NullMarked
public final class ObjectStores {
  private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+]*://.*", Pattern.DOTALL);
  private static final String FILE = "file://";

  private ObjectStores() {}

  /** Whether the text begins with a scheme, known or not, and so is not a plain path. */
  public static boolean isUrl(String text) {
    return URL.matcher(text).matches();
  }

  public static boolean isS3(String text) {
    return text.startsWith(S3Location.SCHEME);
  }

  /**
   * Sends no request: a wrong bucket or missing rights show at the first call.
   *
   * @param url {@code s3://bucket/prefix}, {@code file:///path} or a path
   * @param environment has the credentials, in the variables that AWS's tools read
   */
  public static ObjectStore open(String url, ArchiveConfig config, Map<String, String> environment)
      throws StartupException {
    return isS3(url)
        ? S3Store.open(S3Location.parse(url), config, environment)
        : new DirectoryStore(path(url));
  }

  /** The path that a {@code file://} URL or a plain path names. */
  public static Path path(String url) throws StartupException {
    if (url.isEmpty() || (isUrl(url) && !url.startsWith(FILE + "/"))) {
      throw StartupException.configuration(
          "'%s' is not supported; write s3://bucket/prefix, with --archive.endpoint for a store other than Amazon's, or file:///absolute/path"
              .formatted(url.replaceFirst("//.*@", "//")));
    }
    try {
      return UserPath.of(isUrl(url) ? url.substring(FILE.length()) : url);
    } catch (InvalidPathException invalid) {
      throw StartupException.configuration(
          "'" + url + "' is not a path: " + invalid.getReason(), invalid);
    }
  }
}
