package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.S3Failures.Action;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * An object store below a prefix of an S3 bucket. It uses only requests that compatible stores
 * agree on: no conditional writes and no batch deletes. The SDK repeats a failed request a few
 * times with the same bytes, unless it was denied.
 */
@NullMarked
final class S3Store implements ObjectStore {
  private final S3Client client;
  private final S3Location location;
  private final S3Failures failures;

  private final S3Encryption encryption;

  /**
   * Whether the store is a directory bucket, which lists in no order and accepts only prefixes that
   * end with a slash.
   */
  private volatile boolean listsWholeDirectories;

  private volatile @Nullable S3Outages outages;

  private S3Store(
      S3Client client, S3Location location, S3Failures failures, S3Encryption encryption) {
    this.client = client;
    this.location = location;
    this.failures = failures;
    this.encryption = encryption;
    this.listsWholeDirectories = location.isDirectoryBucket();
  }

  static S3Store open(S3Location location, ArchiveConfig config, Map<String, String> environment)
      throws StartupException {
    S3Encryption encryption = S3Encryption.of(config);
    S3Clients clients = new S3Clients(config, environment);
    return new S3Store(
        clients.s3(), location, new S3Failures(location.bucket(), clients.address()), encryption);
  }

  @Override
  public void put(String name, byte[] content) throws StoreException {
    PutObjectRequest request =
        PutObjectRequest.builder()
            .bucket(location.bucket())
            .key(location.key(name))
            .contentMD5(checksum(content))
            .serverSideEncryption(encryption.algorithm())
            .ssekmsKeyId(encryption.kmsKey())
            .build();
    call(Action.WRITE, name, () -> client.putObject(request, body(content)));
  }

  /** The value of Content-MD5; null for a directory bucket, which does not take that header. */
  @Nullable String checksum(byte[] content) {
    return location.isDirectoryBucket() ? null : md5(content);
  }

  S3Encryption encryption() {
    return encryption;
  }

  /**
   * Wraps the content as a request body. Unlike {@link RequestBody#fromBytes}, this does not copy
   * the array.
   */
  static RequestBody body(byte[] content) {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(content), content.length, "application/octet-stream");
  }

  private static String md5(byte[] content) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(content));
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("every JDK has MD5", impossible);
    }
  }

  @Override
  public byte[] get(String name) throws StoreException {
    return get(name, null);
  }

  /**
   * Reads an object. {@code range} is the value of HTTP's Range header, or null for the entire
   * object.
   */
  byte[] get(String name, @Nullable String range) throws StoreException {
    return call(
        Action.READ,
        name,
        () ->
            client.getObject(
                get -> get.bucket(location.bucket()).key(location.key(name)).range(range),
                (reply, body) -> content(name, reply.contentLength(), body)));
  }

  private byte[] content(String name, @Nullable Long stated, AbortableInputStream body) {
    try {
      if (stated == null) {
        byte[] content = body.readNBytes(OBJECT_BYTES_MAX + 1);
        requireSize(name, content.length, body);
        return content;
      }
      requireSize(name, stated, body);
      byte[] content = new byte[stated.intValue()];
      new DataInputStream(body).readFully(content);
      return content;
    } catch (IOException broken) {
      throw RetryableException.create("the download broke off", broken);
    }
  }

  private void requireSize(String name, long bytes, AbortableInputStream body) {
    if (bytes < 0 || bytes > OBJECT_BYTES_MAX) {
      body.abort();
      throw NonRetryableException.create("too large", StoreException.tooLarge(url(name)));
    }
  }

  @Override
  public Reads getAll(Iterator<Entry> objects) {
    return new ReadAhead(this, objects);
  }

  @Override
  public Page list(String prefix, String after) throws StoreException {
    return find(prefix, after, PAGE_ENTRIES_MAX);
  }

  @Override
  public List<Entry> listAll(String prefix, String after) throws StoreException {
    return find(prefix, after, Integer.MAX_VALUE).entries();
  }

  private Page find(String prefix, String after, int limit) throws StoreException {
    boolean wholeDirectory = listsWholeDirectories;
    try {
      return find(prefix, after, limit, wholeDirectory);
    } catch (StoreException failed) {
      if (wholeDirectory
          || (prefix.endsWith("/") && after.isEmpty())
          || !(failed.getCause() instanceof AwsServiceException refusal)
          || (refusal.statusCode() != 400 && refusal.statusCode() != 501)) {
        throw failed;
      }
      Page page = find(prefix, after, limit, true);
      listsWholeDirectories = true;
      return page;
    }
  }

  /**
   * Lists objects. The names are filtered and sorted here, because stores repeat pages or ignore
   * parameters.
   */
  private Page find(String prefix, String after, int limit, boolean wholeDirectory)
      throws StoreException {
    ListObjectsV2Request.Builder request =
        wholeDirectory
            ? listing(prefix.substring(0, prefix.lastIndexOf('/') + 1), "")
            : listing(prefix, after);
    S3Listing pages = new S3Listing(this, prefix, request.build());
    NavigableMap<String, Entry> found = new TreeMap<>();
    boolean hasMore = false;
    // A page can be empty and still have a successor, as after many deletions.
    while (pages.hasNext() && (wholeDirectory || limit > PAGE_ENTRIES_MAX || found.isEmpty())) {
      for (Entry entry : entries(pages.next())) {
        if (entry.name().startsWith(prefix) && entry.name().compareTo(after) > 0) {
          found.put(entry.name(), entry);
        }
        if (found.size() > limit) {
          found.pollLastEntry();
          hasMore = true;
        }
      }
    }
    return new Page(List.copyOf(found.values()), hasMore || pages.hasNext());
  }

  @Override
  public List<String> directories(String prefix) throws StoreException {
    int start = location.key(prefix).length();
    Set<String> found = new TreeSet<>();
    S3Listing pages = new S3Listing(this, prefix, listing(prefix, "").delimiter("/").build());
    while (pages.hasNext()) {
      for (CommonPrefix each : pages.next().commonPrefixes()) {
        found.add(each.prefix().substring(start, each.prefix().length() - 1));
      }
    }
    // Stores that are built on a file system also list directories that have become empty.
    List<String> used = new ArrayList<>();
    for (String directory : found) {
      if (!list(prefix + directory + "/", "").entries().isEmpty()) {
        used.add(directory);
      }
    }
    return used;
  }

  private ListObjectsV2Request.Builder listing(String prefix, String after) {
    return ListObjectsV2Request.builder()
        .bucket(location.bucket())
        .prefix(location.key(prefix))
        .startAfter(after.isEmpty() ? null : location.key(after))
        .maxKeys(PAGE_ENTRIES_MAX);
  }

  /**
   * The objects of a page, without the empty objects that web consoles create to mark directories.
   */
  private List<Entry> entries(ListObjectsV2Response page) {
    int start = location.key("").length();
    return page.contents().stream()
        .filter(object -> !object.key().endsWith("/"))
        .map(object -> new Entry(object.key().substring(start), object.size()))
        .toList();
  }

  @Override
  public void delete(String name) throws StoreException {
    call(
        Action.DELETE,
        name,
        () -> {
          try {
            client.deleteObject(delete -> delete.bucket(location.bucket()).key(location.key(name)));
            return true;
          } catch (NoSuchKeyException absent) {
            return false; // Only Google's store reports a missing key.
          }
        });
  }

  @Override
  public String url(String name) {
    return location.url(name);
  }

  S3Client client() {
    return client;
  }

  @Override
  public void retryOutages(Consumer<String> progress) {
    outages = new S3Outages(progress);
  }

  <T> T call(Action action, String name, Supplier<T> request) throws StoreException {
    S3Outages patient = outages;
    return patient == null
        ? callOnce(action, name, request)
        : patient.outlast(() -> callOnce(action, name, request));
  }

  private <T> T callOnce(Action action, String name, Supplier<T> request) throws StoreException {
    try {
      return request.get();
    } catch (SdkException | UncheckedIOException | S3Credentials.UnobtainableException failed) {
      throw failures.of(action, url(name), failed);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
