package io.pontoon.ops.objectstore;

import io.pontoon.ops.objectstore.S3Failures.Action;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/**
 * The pages of one listing. Some S3-compatible stores send a truncated page without a continuation
 * token, and the SDK's paginator then ends silently. This class instead requests the keys after the
 * last one received. It fails if that request returns no new key.
 */
@NullMarked
final class S3Listing {
  /** The number of pages without a new key after which the store is assumed to be looping. */
  private static final int FRUITLESS_MAX = 10_000;

  private final S3Store store;
  private final String name;
  private final ListObjectsV2Request first;
  private final Set<String> fruitlessTokens = new HashSet<>();
  private @Nullable ListObjectsV2Request next;
  private String greatest;
  private @Nullable String resumedAfter;

  /** {@code name} is the prefix, for messages. */
  S3Listing(S3Store store, String name, ListObjectsV2Request first) {
    this.store = store;
    this.name = name;
    this.first = first;
    this.next = first;
    this.greatest = Objects.requireNonNullElse(first.startAfter(), "");
  }

  boolean hasNext() {
    return next != null;
  }

  ListObjectsV2Response next() throws StoreException {
    ListObjectsV2Request request = Objects.requireNonNull(next);
    ListObjectsV2Response page =
        store.call(Action.LIST, name, () -> store.client().listObjectsV2(request));
    String before = greatest;
    page.contents().forEach(object -> reach(object.key()));
    // '0' follows '/', so this skips all keys of the directory.
    page.commonPrefixes().forEach(each -> reach(each.prefix().replaceFirst("/$", "0")));
    boolean hasAdvanced = !greatest.equals(before);
    if (hasAdvanced) {
      fruitlessTokens.clear();
    }
    String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
    boolean hasMore =
        page.isTruncated() == null ? hasAdvanced || !token.isEmpty() : page.isTruncated();
    if (!hasMore) {
      next = null;
    } else if (!token.isEmpty()
        && fruitlessTokens.size() < FRUITLESS_MAX
        && fruitlessTokens.add(token)) {
      next = first.toBuilder().continuationToken(token).build();
    } else if (!greatest.isEmpty() && !greatest.equals(resumedAfter)) {
      resumedAfter = greatest;
      next = first.toBuilder().startAfter(greatest).build();
    } else {
      throw new StoreException(
          StoreException.Kind.INVALID,
          "cannot list %s: the store truncates the listing, and continues neither by a token nor by start-after; upgrade the store, or copy the objects to a directory"
              .formatted(store.url(name)),
          null);
    }
    return page;
  }

  private void reach(String key) {
    greatest = key.compareTo(greatest) > 0 ? key : greatest;
  }
}
