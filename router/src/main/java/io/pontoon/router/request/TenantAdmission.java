package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.Args;
import io.pontoon.router.auth.Account;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.limit.Holdings;
import io.pontoon.router.limit.KeyspaceCount;
import io.pontoon.router.limit.MemoryQuota;
import io.pontoon.router.message.Subscriber;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Enforces a private keyspace's memory quota, and its share of the tables in {@link Holdings}, for
 * one connection. A connection without a private keyspace is always admitted. Used on the
 * connection's loop.
 */
@NullMarked
public final class TenantAdmission implements MemoryQuota {
  /**
   * The longest time for which a connection waits for its keyspace to be measured. A group without
   * a leader could otherwise prolong the wait.
   */
  private static final long PAUSE_NANOS_MAX = 1_000_000_000;

  /**
   * The quota divided by this number is a reserve above the quota. Only commands that are needed to
   * drain a full keyspace, and scripts and cursors, may use the reserve.
   */
  private static final int RESERVE_DIVISOR = 4;

  private static final String TOO_MANY_COPIES =
      "OOM the commands of this transaction or script may copy far more than the memory quota of"
          + " its keyspace; send them in smaller transactions, or raise limit.user.memory";

  private final RouterLoop loop;
  private final ClientContext client;
  private final ClientQuota quota;

  /** The bytes that this connection has added to the {@link Holdings} of {@link #holder}. */
  private final Map<Holdings.Kind, Long> held = new EnumMap<>(Holdings.Kind.class);

  private String holder = "";
  private @Nullable Account account;
  private String identity = "";

  /** The estimate of what the current transaction or script copies. */
  private long copied;

  /**
   * Whether the connection's next commands must wait until the groups have measured the memory that
   * its earlier commands have used.
   */
  private boolean needsMeasurement;

  private boolean awaitsIndex;

  /** Identifies the pause in progress; null if there is none. */
  private @Nullable Object pause;

  TenantAdmission(RouterLoop loop, ClientContext client, ClientQuota quota) {
    this.loop = loop;
    this.client = client;
    this.quota = quota;
  }

  private String keyspace() {
    return client.state().permissions().keyspace();
  }

  private boolean hasQuota() {
    return quota.memoryMax() > 0 && client.state().keyspace() != null;
  }

  /** The error for a command that the client has sent; null if it may run. */
  @Nullable String refusal(CommandSpec spec, Args args) {
    boolean isQueued = client.transaction().isOpen();
    copied = isQueued ? copied : 0;
    String refusal = null;
    if (spec.has(CommandSpec.Flag.BLOCKING) && !isQueued) {
      long size = Holdings.Kind.BLOCKED.size(1, WriteSize.ofArguments(args));
      refusal = hold(Holdings.Kind.BLOCKED, size);
    }
    return refusal != null ? refusal : memoryRefusal(spec, args);
  }

  /** The error for a command that would exceed the keyspace's memory quota; null if it fits. */
  public @Nullable String memoryRefusal(CommandSpec spec, Args args) {
    if (!hasQuota() || !(spec.denyOom() || spec.has(Trait.GROWS))) {
      return null;
    }
    long limit = limit(!spec.denyOom());
    KeyspaceCount count = count();
    copied += count.copied(spec, args, limit);
    if (spec.has(Trait.COPIES) && copied > KeyspaceCount.copiedMax(quota.memoryMax())) {
      return TOO_MANY_COPIES;
    }
    if (!count.admit(spec, args, limit)) {
      return quota.memoryReached();
    }
    if (count.isInDoubt(limit)) {
      needsMeasurement = true;
      awaitsIndex |= KeyspaceCount.buildsIndex(spec);
    }
    return null;
  }

  /**
   * Counts the memory of a script or a cursor. These may use the reserve above the quota, so that a
   * client can still start up and read when its keyspace is full.
   */
  @Override
  public @Nullable String keep(long bytes) {
    return !hasQuota() || count().admit(bytes, limit(true)) ? null : quota.memoryReached();
  }

  /**
   * The part of the quota that is left for the groups, after subtracting the memory that this
   * router holds for the keyspace.
   */
  private long limit(boolean withReserve) {
    Clients clients = loop.clients();
    long routerBytes = clients.holdings().total(keyspace()) + clients.cursors().bytes(keyspace());
    return quota.memoryMax()
        + (withReserve ? quota.memoryMax() / RESERVE_DIVISOR : 0)
        - routerBytes;
  }

  private KeyspaceCount count() {
    Account current = client.state().account();
    if (!current.equals(account)) {
      account = current;
      identity = current.identity();
    }
    return loop.admission().keyspaces().use(keyspace(), identity, loop.now());
  }

  /**
   * Whether the connection's next command must wait. An open transaction never waits, since its
   * commands have not run yet.
   */
  boolean mustPause() {
    return needsMeasurement && !client.transaction().isOpen();
  }

  /**
   * Whether a paused connection may continue. Once the connection has no command in flight, this
   * also starts waiting for a measurement of its keyspace.
   */
  boolean mayResume(int inFlight) {
    if (mustPause() && inFlight == 0 && pause == null) {
      Object token = new Object();
      pause = token;
      loop.later(PAUSE_NANOS_MAX, () -> resume(token));
      loop.admission().afterMeasurement(loop, () -> onMeasured(token));
    }
    return !mustPause();
  }

  /**
   * Called after a measurement of the keyspace; normally ends the pause. The pause continues while
   * a new index is being built whose expected size would fill the quota.
   */
  private void onMeasured(Object token) {
    if (token.equals(pause) && awaitsIndex && hasQuota() && count().isInDoubt(limit(false))) {
      loop.admission().afterMeasurement(loop, () -> onMeasured(token));
    } else {
      resume(token);
    }
  }

  private void resume(Object token) {
    if (token.equals(pause)) {
      pause = null;
      needsMeasurement = false;
      awaitsIndex = false;
      loop.wake();
    }
  }

  /** Counts what the connection is about to add to a table; returns the error if it may not. */
  public @Nullable String hold(Holdings.Kind kind, long bytes) {
    if (client.state().keyspace() == null) {
      return null;
    }
    if (!holder.equals(keyspace())) {
      releaseAll();
      holder = keyspace();
    }
    long before = kind == Holdings.Kind.BLOCKED ? 0 : currentBytes(kind);
    loop.admission().recount(this);
    if (set(kind, before + bytes) <= kind.share(quota.memoryMax())) {
      return null;
    }
    set(kind, before);
    return kind.refusal(quota.memoryMax());
  }

  /** Releases the bytes that the connection no longer holds, and returns whether none are left. */
  boolean recount() {
    for (Holdings.Kind kind : Holdings.Kind.values()) {
      if (held.containsKey(kind)) {
        set(kind, client.isClosed() ? 0 : currentBytes(kind));
      }
    }
    return held.isEmpty();
  }

  private void releaseAll() {
    for (Holdings.Kind kind : Holdings.Kind.values()) {
      if (held.containsKey(kind)) {
        set(kind, 0);
      }
    }
  }

  private long currentBytes(Holdings.Kind kind) {
    Subscriber subscriber = client.isSubscribed() ? client.pushes().subscriber : null;
    return switch (kind) {
      case WATCHED ->
          kind.size(client.transaction().watchedCount(), client.transaction().watchedBytes());
      case BLOCKED ->
          client.blocked().isHeld() || client.blocked().waiting() != null
              ? held.getOrDefault(kind, 0L)
              : 0;
      case PATTERNS -> subscriber == null ? 0 : subscriber.bytes(ChannelKind.PATTERN);
      case SUBSCRIBED -> subscriber == null ? 0 : subscribedBytes(subscriber);
    };
  }

  private static long subscribedBytes(Subscriber subscriber) {
    long size = 0;
    for (ChannelKind kind : ChannelKind.values()) {
      size += Holdings.Kind.SUBSCRIBED.size(subscriber.count(kind), subscriber.bytes(kind));
    }
    return size;
  }

  /**
   * Sets this connection's bytes of a kind. Returns the keyspace's new total, or 0 if nothing
   * changed.
   */
  private long set(Holdings.Kind kind, long bytes) {
    Long before = bytes == 0 ? held.remove(kind) : held.put(kind, bytes);
    long change = bytes - (before == null ? 0 : before);
    return change == 0 ? 0 : loop.clients().holdings().add(holder, kind, change);
  }
}
