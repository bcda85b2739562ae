package io.pontoon.router.auth;

import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Function;

/**
 * Who may read {@code /metrics}: a user who may call {@code INFO}, by HTTP Basic (RFC 7617). A
 * request without credentials is the default user, as a new connection is. Thread-safe.
 */
public final class BasicAuth implements MetricsServer.Readers {
  private static final String SCHEME = "Basic ";

  /** The server has one thread, so a guesser is not kept waiting but refused: after ten tries. */
  private static final long DELAY_NANOS_MAX = 100_000_000;

  private final Function<String, Account> accounts;
  private final Passwords passwords;

  /** {@code accounts}: by name; null for none. */
  public BasicAuth(Function<String, Account> accounts, Clock clock) {
    this.accounts = accounts;
    this.passwords = new Passwords(clock);
  }

  @Override
  public boolean admits(String host, String authorization) {
    if (authorization == null) {
      Account anonymous = accounts.apply(User.DEFAULT);
      return anonymous != null && anonymous.user().isOpen() && mayRead(anonymous.user());
    }
    String[] credentials = credentials(authorization).split(":", 2);
    String name = credentials[0].isEmpty() ? User.DEFAULT : credentials[0];
    Account account = accounts.apply(name);
    Passwords.Origin origin = new Passwords.Origin(host, name);
    if (credentials.length < 2
        || account == null
        || passwords.delayNanos(origin) >= DELAY_NANOS_MAX) {
      return false;
    }
    byte[] digest = PasswordHash.digest(credentials[1].getBytes(StandardCharsets.ISO_8859_1));
    if (!passwords.verify(account.user(), digest)) {
      passwords.failed(origin);
      return false;
    }
    return mayRead(account.user());
  }

  /** Empty when the header is of another kind. */
  private static String credentials(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return "";
    }
    try {
      byte[] decoded = Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
      return new String(decoded, StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException notBase64) {
      return "";
    }
  }

  private static boolean mayRead(User user) {
    return user.permissions()
            .check(CommandTable.standard().find("info"), new Args(), new KeyCursor())
        == null;
  }
}
