package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.disk.AnnouncedReserves;
import io.pontoon.ops.objectstore.S3Failures.Action;
import io.pontoon.ops.objectstore.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Copies files of any size to and from S3. They travel in parts, so memory is bounded and a broken
 * connection repeats only one part.
 */
@NullMarked
public final class S3Files implements AutoCloseable {
  private static final int PART_BYTES = 8 << 20;
  private static final int PARTS_MAX = 10_000;

  /** Receives the progress of a copy. */
  @FunctionalInterface
  public interface Progress {
    void copied(long bytes, long total);
  }

  private final S3Store store;
  private final S3Client client;
  private final S3Location location;

  public S3Files(S3Location directory, ArchiveConfig config, Map<String, String> environment)
      throws StartupException {
    store = S3Store.open(directory, config, environment);
    client = store.client();
    location = directory;
  }

  /** The same S3 location as an {@link ObjectStore}, for listing and deleting. */
  public ObjectStore store() {
    return store;
  }

  /**
   * Whether an object exists. Uses a listing, because the reply to HEAD does not distinguish a
   * missing bucket from a missing object.
   */
  public boolean exists(String name) throws StoreException {
    return store.list(name, "").entries().stream().anyMatch(entry -> entry.name().equals(name));
  }

  /** Uploads a file. The object appears only when it is complete. */
  public void upload(Path file, String name, Progress progress) throws IOException {
    long total = Files.size(file);
    if (total <= PART_BYTES) {
      store.put(name, Files.readAllBytes(file));
      return;
    }
    String bucket = location.bucket();
    String key = location.key(name);
    String id =
        store.call(
            Action.WRITE,
            name,
            () ->
                client
                    .createMultipartUpload(start ->
                        start
                            .bucket(bucket)
                            .key(key)
                            .serverSideEncryption(store.encryption().algorithm())
                            .ssekmsKeyId(store.encryption().kmsKey()))
                    .uploadId());
    Thread onInterrupt = new Thread(() -> abort(key, id));
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      List<CompletedPart> parts = uploadParts(file, name, id, progress);
      store.call(
          Action.WRITE,
          name,
          () ->
              client.completeMultipartUpload(end ->
                  end.bucket(bucket)
                      .key(key)
                      .uploadId(id)
                      .multipartUpload(upload -> upload.parts(parts))));
    } catch (IOException failed) {
      abort(key, id);
      throw failed;
    } finally {
      Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
  }

  private List<CompletedPart> uploadParts(Path file, String name, String id, Progress progress)
      throws IOException {
    long total = Files.size(file);
    List<CompletedPart> parts = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      for (long done = 0; done < total; done += partBytes(total)) {
        progress.copied(done, total);
        byte[] part = in.readNBytes(partBytes(total));
        UploadPartRequest request =
            UploadPartRequest.builder()
                .bucket(location.bucket())
                .key(location.key(name))
                .uploadId(id)
                .partNumber(parts.size() + 1)
                .contentMD5(store.checksum(part))
                .build();
        String tag =
            store.call(
                Action.WRITE, name, () -> client.uploadPart(request, S3Store.body(part)).eTag());
        parts.add(CompletedPart.builder().partNumber(request.partNumber()).eTag(tag).build());
      }
    }
    return parts;
  }

  /** The part size. It grows for files above 80 GB, because S3 limits the number of parts. */
  static int partBytes(long total) {
    return Math.toIntExact(Math.max(PART_BYTES, Math.ceilDiv(total, PARTS_MAX)));
  }

  /** Aborts an unfinished upload, whose parts are invisible but billed until then. */
  private void abort(String key, String id) {
    try {
      client.abortMultipartUpload(abort -> abort.bucket(location.bucket()).key(key).uploadId(id));
    } catch (SdkException | S3Credentials.UnobtainableException alsoFailed) {
      // Ignored: the abort probably failed for the same reason as the upload, and the caller
      // reports the upload's failure.
    }
  }

  /** Writes an object to a file, which it replaces. */
  public void download(String name, Path file, Progress progress) throws IOException {
    String bucket = location.bucket();
    String key = location.key(name);
    HeadObjectResponse head =
        store.call(Action.READ, name, () -> client.headObject(ask -> ask.bucket(bucket).key(key)));
    long total = head.contentLength();
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long done = 0; done < total; done += PART_BYTES) {
        progress.copied(done, total);
        long end = Math.min(total, done + PART_BYTES);
        byte[] part = store.get(name, "bytes=" + done + "-" + (end - 1));
        if (part.length != end - done) {
          throw new StoreException(
              Kind.UNAVAILABLE, store.url(name) + " changed while it was read; try again", null);
        }
        AnnouncedReserves.OF_HOST.check(file.toAbsolutePath().resolveSibling(""), part.length);
        out.write(part);
      }
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
