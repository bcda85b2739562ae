package io.pontoon.router.auth;

import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.env.Scheduler;
import io.pontoon.router.cluster.reply.Failure;
import java.util.function.Consumer;
import java.util.function.Function;

/** One {@code AUTH}, from its arrival to its verdict. Begins and ends on the client's loop. */
public final class Login {
  public static final String WRONG =
      "WRONGPASS invalid username-password pair or user is disabled.";

  /** No failure is told sooner, so its time does not tell whether there is such a user. */
  private static final long FAILURE_NANOS = 100_000_000;

  private static final int NAME_SHOWN_MAX = 256;

  private final AccessControl access;
  private final Scheduler loop;
  private final Passwords.Origin origin;
  private final String name;
  private final byte[] digest;
  private final Consumer<Account> accepted;
  private final Consumer<Failure> refused;
  private Function<String, Account> accounts;
  private long began;

  /**
   * @param host the client's address without its port
   * @param refused gets the error: {@link #WRONG}, or that the router is too busy to tell
   */
  public Login(
      AccessControl access,
      Scheduler loop,
      String host,
      String name,
      byte[] password,
      Consumer<Account> accepted,
      Consumer<Failure> refused) {
    this.access = access;
    this.loop = loop;
    this.origin =
        new Passwords.Origin(host, name.substring(0, Math.min(name.length(), NAME_SHOWN_MAX)));
    this.name = name;
    this.digest = PasswordHash.digest(password);
    this.accepted = accepted;
    this.refused = refused;
  }

  /** Calls one of the two consumers, at once or later. The users must be known. */
  public void begin() {
    begin(user -> access.users().current().find(user));
  }

  /** As {@link #begin}, but checks the password against the router's start values. */
  public void beginByStartValues() {
    begin(access::startAccount);
  }

  private void begin(Function<String, Account> source) {
    accounts = source;
    Account own = access.ownAccount(name, digest);
    long delay = access.passwords().delayNanos(origin);
    if (own != null) {
      accepted.accept(own);
    } else if (delay > 0) {
      loop.schedule(this::check, delay);
    } else {
      check();
    }
  }

  private void check() {
    began = access.clock().monotonicNanos();
    Account account = accounts.apply(name);
    if (account == null) {
      decided(null, false);
    } else {
      access
          .passwords()
          .remembered(account.user(), digest)
          .ifPresentOrElse(good -> decided(account, good), () -> hash(account));
    }
  }

  private void hash(Account account) {
    Runnable work =
        () -> {
          boolean good = access.passwords().verify(account.user(), digest);
          loop.execute(() -> decided(account, good));
        };
    if (!access.hashing().submit(origin, work)) {
      refused.accept(Failure.of(AccessControl.BUSY));
    }
  }

  private void decided(Account account, boolean good) {
    if (good) {
      unlessChanged(account, () -> accepted.accept(account));
      return;
    }
    access.passwords().failed(origin);
    long left = began + FAILURE_NANOS - access.clock().monotonicNanos();
    loop.schedule(
        () -> unlessChanged(account, () -> refused.accept(Failure.of(WRONG))), Math.max(0, left));
  }

  /** A verdict on what the user was a moment ago does not count: it is checked again. */
  private void unlessChanged(Account checked, Runnable verdict) {
    if (accounts.apply(name) == checked) {
      verdict.run();
    } else {
      check();
    }
  }
}
