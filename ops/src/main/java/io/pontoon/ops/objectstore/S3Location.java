package io.pontoon.ops.objectstore;

import io.pontoon.common.config.StartupException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A parsed {@code s3://bucket/path}.
 *
 * @param path without a slash at either end; may be empty
 */
@NullMarked
public record S3Location(String bucket, String path) {
  static final String SCHEME = "s3://";

  public static S3Location parse(String url) throws StartupException {
    if (url.matches("s3://[^/]*[:@].*") || url.contains("?")) {
      // The URL is not repeated, because it may hold a secret.
      throw StartupException.configuration(
          "an s3:// URL holds only a bucket and a path; set AWS_ACCESS_KEY_ID and"
              + " AWS_SECRET_ACCESS_KEY for credentials, and --archive.endpoint for the address");
    }
    String[] halves = url.substring(SCHEME.length()).split("/", 2);
    List<String> parts =
        Arrays.stream((halves.length == 2 ? halves[1] : "").split("/"))
            .filter(part -> !part.isEmpty())
            .toList();
    if (!halves[0].matches("[\\w.-]{1,255}") || parts.contains(".") || parts.contains("..")) {
      throw StartupException.configuration(
          "'" + url + "' is not a valid S3 URL; write s3://bucket/prefix");
    }
    return new S3Location(halves[0], String.join("/", parts));
  }

  /** Whether the bucket is one of S3 Express, by Amazon's rule for their names. */
  boolean isDirectoryBucket() {
    return bucket.endsWith("--x-s3");
  }

  /** The key of the object {@code name} below this location. */
  String key(String name) {
    return path.isEmpty() ? name : path + "/" + name;
  }

  String url(String name) {
    return SCHEME
        + bucket
        + (path.isEmpty() ? "" : "/" + path)
        + (name.isEmpty() ? "" : "/" + name);
  }
}
