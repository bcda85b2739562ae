package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.UserPath;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens an object store by its URL. */
@NullMarked
public final class ObjectStores {
  private static final Logger log = LoggerFactory.getLogger(ObjectStores.class);
  private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+]*://.*", Pattern.DOTALL);

  /**
   * Matches a mistyped URL: a known scheme with wrong punctuation, stray characters before a URL,
   * or a store's host name.
   */
  private static final Pattern ALMOST_URL =
      Pattern.compile(
          "[\\s'\"<]*(s3[an]?|gcs|gs|https?|file|arn|minio)\\s*(:|;|//|\\\\).*|[^/]*:/.*"
              + "|[^/]*\\.(amazonaws|googleapis)\\.com(/.*)?",
          Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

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
   * Opens a store without sending a request, so a wrong bucket or a missing permission is only
   * detected by the first call.
   *
   * @param url {@code s3://bucket/prefix}, {@code file:///path} or a path
   * @param environment has the credentials, in the variables that AWS's tools read
   */
  public static ObjectStore open(String url, ArchiveConfig config, Map<String, String> environment)
      throws StartupException {
    if (isS3(url)) {
      return S3Store.open(S3Location.parse(url), config, environment);
    }
    Path directory = path(url);
    boolean isBare = !isUrl(url) && !url.matches("(?s)(/|\\.\\.?/|~).*|\\.\\.?");
    boolean expectsS3 =
        config.has(ArchiveConfig.ENDPOINT)
            || Stream.of("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3")
                .anyMatch(environment::containsKey);
    boolean resemblesUrl =
        isBare && (url.matches("(?s)[^/]*:.*") || ALMOST_URL.matcher(url).matches());
    if ((resemblesUrl || (isBare && expectsS3)) && !Files.isDirectory(directory)) {
      throw mistyped(url);
    } else if (resemblesUrl) {
      // The directory exists, so accept it: release 0.5.0 may have created an archive under this
      // mistyped URL.
      log.warn(
          "{} is used as a local directory, because it exists; for S3 write s3://bucket/prefix",
          directory);
    }
    return new DirectoryStore(directory);
  }

  /**
   * The error for a mistyped URL. Treating it as a path would put the backup on the local disk and
   * report success.
   */
  private static StartupException mistyped(String url) {
    return StartupException.configuration(
        "'%s' looks like a mistyped URL; write s3://bucket/prefix or file:///absolute/path, or begin a relative path with ./"
            .formatted(url.replaceFirst("(?s)^(\\W*\\w*\\W*).*@", "$1")));
  }

  /** The path that a {@code file://} URL or a plain path names. */
  public static Path path(String url) throws StartupException {
    if (url.isEmpty() || (isUrl(url) && !url.startsWith(FILE + "/"))) {
      throw StartupException.configuration(
          "'%s' is not supported; write s3://bucket/prefix, with --archive.endpoint for a store other than Amazon's, or file:///absolute/path"
              .formatted(url.replaceFirst("//.*@", "//")));
    }
    if (!isUrl(url) && ALMOST_URL.matcher(url).matches() && !new File(url).exists()) {
      throw mistyped(url);
    }
    try {
      return UserPath.of(isUrl(url) ? url.substring(FILE.length()) : url);
    } catch (InvalidPathException invalid) {
      throw StartupException.configuration(
          "'" + url + "' is not a path: " + invalid.getReason(), invalid);
    }
  }
}
