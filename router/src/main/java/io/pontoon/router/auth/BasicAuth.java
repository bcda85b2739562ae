package io.pontoon.router.auth;

import io.pontoon.common.acl.Denial;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.resp.Args;
import io.pontoon.router.audit.Actor;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.audit.AuditRecord.Command;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Who may read {@code /metrics}: a user who may call {@code INFO}, by HTTP Basic (RFC 7617). A
 * request without credentials is the default user, as a new connection is. Thread-safe.
 */
public final class BasicAuth implements MetricsServer.Readers {
  private static final String SCHEME = "Basic ";
  private static final Command READ = Command.named("INFO");

  /** The server has one thread, so a guesser is not kept waiting but refused: after ten tries. */
  public static final long DELAY_NANOS_MAX = 100_000_000;

  private final Function<String, Account> accounts;
  private final BiConsumer<String, String> onFailure;
  private final AuditLog audit;
  private final Passwords passwords;

  /**
   * @param accounts by name; null for none
   * @param onFailure gets the host and the user name of each failed login
   */
  public BasicAuth(
      Function<String, Account> accounts,
      BiConsumer<String, String> onFailure,
      AuditLog audit,
      Clock clock) {
    this.accounts = accounts;
    this.onFailure = onFailure;
    this.audit = audit;
    this.passwords = new Passwords(clock);
  }

  @Override
  public boolean admits(String host, String authorization) {
    if (authorization == null) {
      Account anonymous = accounts.apply(User.DEFAULT);
      if (anonymous == null || !anonymous.user().isOpen()) {
        audit.add(AuditRecord.denied(actor(null, host), READ, AuditRecord.UNAUTHENTICATED));
        return false;
      }
      return mayRead(anonymous, host);
    }
    String[] credentials = credentials(authorization).split(":", 2);
    if (credentials.length < 2) {
      audit.add(AuditRecord.refusedLogin(actor(null, host), "ERR"));
      return false;
    }
    if (isThrottled(host, authorization)) {
      return false;
    }
    Account account = accounts.apply(credentials[0].isEmpty() ? User.DEFAULT : credentials[0]);
    byte[] digest = PasswordHash.digest(credentials[1].getBytes(StandardCharsets.ISO_8859_1));
    // An unknown user counts as a failure too, or the throttling would reveal which users exist.
    if (account == null || !passwords.verify(account.user(), digest)) {
      Passwords.Origin origin = origin(host, authorization);
      passwords.failed(origin);
      onFailure.accept(host, origin.user());
      audit.add(AuditRecord.refusedLogin(actor(account, host), "WRONGPASS"));
      return false;
    }
    audit.add(AuditRecord.login(actor(account, host)));
    return mayRead(account, host);
  }

  @Override
  public boolean isOpen(String host) {
    Account anonymous = accounts.apply(User.DEFAULT);
    return anonymous != null && anonymous.user().isOpen() && denial(anonymous) == null;
  }

  private static Actor actor(Account account, String host) {
    return new Actor(account == null ? null : account.user().name(), host, "metrics", null);
  }

  @Override
  public boolean isThrottled(String host, String authorization) {
    Passwords.Origin origin = authorization == null ? null : origin(host, authorization);
    if (origin == null || passwords.delayNanos(origin) < DELAY_NANOS_MAX) {
      return false;
    }
    audit.add(AuditRecord.refusedLogin(actor(accounts.apply(origin.user()), host), "RATELIMITED"));
    return true;
  }

  private static Passwords.Origin origin(String host, String authorization) {
    String name = credentials(authorization).split(":", 2)[0];
    return new Passwords.Origin(
        host, name.isEmpty() ? User.DEFAULT : name.substring(0, Math.min(name.length(), 256)));
  }

  /** Empty when the header is of another kind. */
  public static String credentials(String header) {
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

  private boolean mayRead(Account account, String host) {
    Denial denial = denial(account);
    if (denial != null) {
      audit.add(AuditRecord.denied(actor(account, host), READ, denial.reason().word()));
    }
    return denial == null;
  }

  /** Returns why this account may not call {@code INFO}, or null if it may. */
  private static Denial denial(Account account) {
    return account
        .user()
        .permissions()
        .check(CommandTable.standard().find("info"), new Args(), new KeyCursor());
  }
}
