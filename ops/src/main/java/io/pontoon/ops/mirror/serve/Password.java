package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.router.auth.BasicAuth;
import io.pontoon.router.auth.Passwords;
import java.security.MessageDigest;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The password of the mirror's only user, {@code default}. Thread-safe. */
@NullMarked
final class Password implements MetricsServer.Readers {
  private final byte[] digest;
  private final Passwords failures;

  Password(String text, Clock clock) {
    digest = PasswordHash.digest(text.getBytes(UTF_8));
    failures = new Passwords(clock);
  }

  /** Checks a login, whose words have one character for each byte. */
  boolean matches(String host, String user, String password) {
    boolean isRight =
        MessageDigest.isEqual(digest, PasswordHash.digest(password.getBytes(ISO_8859_1)))
            && user.equals(User.DEFAULT);
    if (!isRight) {
      failures.failed(new Passwords.Origin(host, User.DEFAULT));
    }
    return isRight;
  }

  /** How long a login from this host must wait, because of its earlier failures. */
  long delayNanos(String host) {
    return failures.delayNanos(new Passwords.Origin(host, User.DEFAULT));
  }

  @Override
  public boolean admits(String host, @Nullable String authorization) {
    if (authorization == null || isThrottled(host, authorization)) {
      return false;
    }
    String[] login = BasicAuth.credentials(authorization).split(":", 2);
    return login.length == 2
        && matches(host, login[0].isEmpty() ? User.DEFAULT : login[0], login[1]);
  }

  @Override
  public boolean isThrottled(String host, @Nullable String authorization) {
    return authorization != null && delayNanos(host) >= BasicAuth.DELAY_NANOS_MAX;
  }
}
