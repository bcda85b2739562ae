package io.pontoon.router.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.acl.Users;
import io.pontoon.common.env.Clock;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks passwords, and remembers the verdicts: a thousand connections of one application take one
 * slow hash. Once a user's passwords have been seen, wrong ones take none either; they are slowed
 * by {@link #delayNanos} instead. Thread-safe.
 */
public final class Passwords {
  private static final int REMEMBERED_MAX = 4 * Users.COUNT_MAX;
  private static final long DELAY_OF_FAILURE_NANOS = 10_000_000;
  private static final long DELAY_NANOS_MAX = 1_000_000_000;
  private static final Duration FAILURES_COUNT_FOR = Duration.ofSeconds(10);

  /** Logins of one user from one host. Slowing by user alone would let anybody slow its owner. */
  public record Origin(String host, String user) {}

  private record Guess(List<PasswordHash> hashes, ByteBuffer keyed) {}

  /** So that the heap holds nothing that a table of SHA-256 sums would turn into a password. */
  private final byte[] key = random(16);

  private final Cache<PasswordHash, byte[]> right = bounded().build();
  private final Cache<Guess, Boolean> wrong = bounded().build();
  private final Cache<Origin, Integer> failures;

  public Passwords(Clock clock) {
    failures = bounded().ticker(clock::monotonicNanos).expireAfterWrite(FAILURES_COUNT_FOR).build();
  }

  private static Caffeine<Object, Object> bounded() {
    return Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).executor(Runnable::run);
  }

  static byte[] random(int bytes) {
    byte[] random = new byte[bytes];
    new SecureRandom().nextBytes(random);
    return random;
  }

  /** The hash of a new password, with a new salt. Slow. */
  PasswordHash hash(byte[] digest) {
    PasswordHash hash = PasswordHash.of(digest, PasswordHash.COST, random(PasswordHash.SALT_BYTES));
    right.put(hash, keyed(digest));
    return hash;
  }

  private byte[] keyed(byte[] digest) {
    return PasswordHash.digest(
        ByteBuffer.allocate(key.length + digest.length).put(key).put(digest).array());
  }

  /** Whether the user may log in with this password; empty when only {@link #verify} can tell. */
  Optional<Boolean> remembered(User user, byte[] digest) {
    if (!user.enabled() || user.noPass()) {
      return Optional.of(user.enabled());
    }
    byte[] keyed = keyed(digest);
    boolean allSeen = true;
    for (PasswordHash hash : user.passwords()) {
      byte[] seen = right.getIfPresent(hash);
      if (MessageDigest.isEqual(seen, keyed)) {
        return Optional.of(true);
      }
      allSeen &= seen != null;
    }
    return allSeen
            || wrong.getIfPresent(new Guess(user.passwords(), ByteBuffer.wrap(keyed))) != null
        ? Optional.of(false)
        : Optional.empty();
  }

  /** Whether the user may log in with this password. Slow, unless it is remembered by now. */
  boolean verify(User user, byte[] digest) {
    return remembered(user, digest).orElseGet(() -> hashAndRemember(user, digest));
  }

  private boolean hashAndRemember(User user, byte[] digest) {
    PasswordHash found = PasswordHash.find(user.passwords(), digest);
    if (found == null) {
      wrong.put(new Guess(user.passwords(), ByteBuffer.wrap(keyed(digest))), true);
    } else {
      right.put(found, keyed(digest));
    }
    return found != null;
  }

  public void failed(Origin origin) {
    failures.asMap().merge(origin, 1, (count, one) -> Math.min(count + one, 1_000));
  }

  /**
   * How long a login waits before it is looked at, for the failures before it. The right password
   * waits as well, or a guesser would take silence for no and connect again.
   */
  public long delayNanos(Origin origin) {
    Integer count = failures.getIfPresent(origin);
    return count == null ? 0 : Math.min(DELAY_NANOS_MAX, count * DELAY_OF_FAILURE_NANOS);
  }
}
