package io.pontoon.router.limit;

import io.pontoon.common.config.Quota;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One connection's use of the quotas of its address and its user. Owned by the connection's loop;
 * times are monotonic nanoseconds, and errors are the text behind RESP's minus sign.
 */
public final class ClientQuota {
  /** The error of a command above a rate. */
  public static final String RATE_LIMITED = "RATELIMITED Rate limited - try again later";

  private static final Account[] NONE = {};

  /** So long at most a connection stands still for one command that could not be refused. */
  private static final long DELAY_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Accounts accounts;
  private final LimitMeters meters;
  private final InetAddress inetAddress;

  /** Null without a quota. */
  private Account address;

  /** Null without a quota. */
  private Account user;

  /** Those of the two that there are. */
  private Account[] charged = NONE;

  private String userName;
  private long unread;
  private boolean closed;

  ClientQuota(Accounts accounts, LimitMeters meters, InetAddress inetAddress) {
    this.accounts = accounts;
    this.meters = meters;
    this.inetAddress = inetAddress;
  }

  /** Counts the connection for its address; returns the error when that has too many, else null. */
  public String connect(long now) {
    Quota quota = accounts.quotaOf(inetAddress);
    if (!quota.equals(Quota.NONE)) {
      String name = Accounts.name(inetAddress);
      address = accounts.join(Scope.ADDRESS, name, quota, now);
      if (address == null) {
        meters.reached(Scope.ADDRESS, Limit.CONNECTIONS);
        return "ERR max number of clients reached for address " + name;
      }
      charged = new Account[] {address};
    }
    return null;
  }

  /**
   * Counts the connection for this user from now on. Returns null, or the error when the user has
   * too many: then nothing has changed.
   */
  public String logIn(String name, long now) {
    if (name.equals(userName) || closed) {
      return null;
    }
    Quota quota = accounts.quotaOf(name);
    Account next = null;
    if (!quota.equals(Quota.NONE)) {
      next = accounts.join(Scope.USER, name, quota, now);
      if (next == null) {
        meters.reached(Scope.USER, Limit.CONNECTIONS);
        return "ERR max number of clients reached for user '" + name + "'";
      }
    }
    setUnread(0);
    if (user != null) {
      accounts.leave(user);
    }
    user = next;
    userName = name;
    charged = Stream.of(user, address).filter(Objects::nonNull).toArray(Account[]::new);
    return null;
  }

  /**
   * Whether the rates allow a command now; if so, it is charged. Two loops may both get the last
   * token: the debt is paid afterwards.
   */
  public boolean admit(long argumentBytes, long now) {
    for (Account account : charged) {
      Limit limit = account.exhausted(now);
      if (limit != null) {
        account.rejected.increment();
        meters.reached(account.scope, limit);
        return false;
      }
    }
    for (Account account : charged) {
      account.chargeCommand(argumentBytes, now);
    }
    return true;
  }

  /**
   * Charges a command that must not be refused. Returns for how many nanoseconds the connection is
   * to stand still behind it: 0 when the rates have allowed it.
   */
  public long admitAnyway(long argumentBytes, long now) {
    long delay = 0;
    for (Account account : charged) {
      Limit limit = account.exhausted(now);
      if (limit != null) {
        meters.reached(account.scope, limit);
        delay = Math.max(delay, account.nanosUntilAllowed(now));
      }
      account.chargeCommand(argumentBytes, now);
    }
    return Math.min(delay, DELAY_MAX_NANOS);
  }

  /** Charges the bytes of a reply. */
  public void replied(int bytes, long now) {
    for (Account account : charged) {
      account.chargeBytes(bytes, now);
    }
  }

  /** The connection has so many bytes unread; returns why it is to be disconnected, or null. */
  public String checkOutput(long unreadBytes) {
    setUnread(unreadBytes);
    for (Account account : charged) {
      if (account.isToBlame(unreadBytes)) {
        meters.reached(account.scope, Limit.OUTPUT);
        setUnread(0); // at once, so that no other one is blamed for these bytes
        return account + " has exceeded its output buffer limit";
      }
    }
    return null;
  }

  private void setUnread(long bytes) {
    if (bytes != unread) {
      for (Account account : charged) {
        account.unread.addAndGet(bytes - unread);
      }
      unread = bytes;
    }
  }

  /** The error with which a command ends that has taken so long; null when it may go on. */
  public String checkTime(long nanos) {
    for (Account account : charged) {
      long millis = account.quota.timeMillis();
      if (millis > 0 && nanos >= TimeUnit.MILLISECONDS.toNanos(millis)) {
        meters.reached(account.scope, Limit.TIME);
        return "TIMEOUT a command of " + account + " may take " + millis + " ms; not executed";
      }
    }
    return null;
  }

  /** The bytes that the user's private keyspace may take; 0 for no limit. */
  public long memoryMax() {
    return user == null ? 0 : user.quota.memory();
  }

  /** Counts a command that the memory quota refuses, and returns its error. */
  public String memoryReached() {
    meters.reached(Scope.USER, Limit.MEMORY);
    return "OOM command not allowed when the keyspace of "
        + user
        + " exceeds its memory quota of "
        + memoryMax()
        + " bytes, or would with this command; delete keys or indexes, or raise limit.user.memory";
  }

  /** The connection has ended. */
  public void close() {
    setUnread(0);
    for (Account account : charged) {
      accounts.leave(account);
    }
    charged = NONE;
    closed = true;
  }

  /** Null without a quota. */
  Account user() {
    return user;
  }

  /** Null without a quota. */
  Account address() {
    return address;
  }
}
