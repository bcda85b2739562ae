package io.pontoon.router.request.state;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.config.choice.CommandOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.router.auth.Account;
import io.pontoon.router.auth.PrivateKeyspace;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.LastRead;
import io.pontoon.router.read.SessionIndexes;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/** Settings, names and counters of one client connection. Used on the connection's loop. */
public final class ClientState {
  /** {@code CLIENT REPLY}: which replies are written. */
  public enum ReplyMode {
    ON,
    OFF,
    /** The reply to the next command is not written. */
    SKIP_NEXT
  }

  /** How far it is known who the client is. */
  public enum Standing {
    /** The router does not know the users yet. */
    UNKNOWN,
    /** It has to log in. */
    ANONYMOUS,
    /**
     * Let in without a password by a map that a new node has made up; the next map decides again.
     */
    PROVISIONAL,
    AUTHENTICATED
  }

  /**
   * A client's subscriptions and tracking, as {@code CLIENT LIST} shows them.
   *
   * @param redirect as {@code CLIENT GETREDIR} answers
   */
  public record Listening(
      int channels, int patterns, int shardChannels, String trackingFlags, long redirect) {
    private static final Listening NONE = new Listening(0, 0, 0, "", -1);

    /** Whether the client is of the type {@code pubsub}. */
    public boolean isSubscribed() {
      return channels + patterns + shardChannels > 0;
    }
  }

  private final long id;
  private final String address;
  private final String localAddress;
  private final long connectedNanos;
  private Consistency usual = Consistency.STRONG;
  private Account account = Account.OPEN_DEFAULT;
  private Standing standing = Standing.UNKNOWN;
  private boolean unrestricted;

  private PrivateKeyspace keyspace;

  public String name = "";
  public String libName = "";
  public String libVersion = "";
  public boolean resp3;

  /**
   * The common name of the client's verified certificate, when {@code tls.clients.user} takes that
   * for its user; else null. Set before its first command, and kept by {@code RESET}.
   */
  public String certificateName;

  /** Null unless the cluster's users are unknown, and the router's start values admit it. */
  public EarlyLogin earlyLogin;

  /** The numbered database that was selected. */
  public int database;

  public Supplier<Listening> listening = () -> Listening.NONE;

  /** Takes each part of a transaction of this client alone, and its group. */
  public ObjIntConsumer<Args> onPartSent = (_, _) -> {};

  /** The run that {@code STANDBY WRITER} has named, or 0. {@code RESET} keeps it. */
  public long standbyRun;

  public boolean noEvict;
  public boolean noTouch;

  /** What CLIENT ORDER has chosen; null for the order of the router. */
  public CommandOrder order;

  /** Whether it has called {@code MONITOR}. */
  public boolean monitors;

  /** {@code CLIENT MAINT_NOTIFICATIONS}: whether it is told to connect again in good time. */
  public boolean moveNotices;

  public ReplyMode replies = ReplyMode.ON;

  /** The current command has set {@link #replies}, which then holds for its own reply too. */
  public boolean choseReplies;

  public long lastNanos;
  public long commands;

  /** Null before its first command. */
  public CommandSpec lastCommand;

  public boolean closing;

  /** Commands that have their reply. */
  public long answered;

  public long bytesIn;
  public long bytesOut;

  /** Reads from its socket. */
  public long reads;

  /** Sequences of commands that were dispatched without a pause. */
  public long batches;

  /** When a write last found that the socket had taken all earlier replies. */
  public long caughtUpNanos;

  /** Consistency of reads without a level of their own. */
  public Consistency consistency = usual;

  /** {@code CONSISTENCY TRACE}: whether replies to reads carry their origin. */
  public boolean trace;

  public final LastRead lastRead = new LastRead();
  public final SessionIndexes sessionIndexes = new SessionIndexes();

  /** Log indexes of its own writes, for WAIT. */
  public final SessionIndexes written = new SessionIndexes();

  public ClientState(long id, String address, String localAddress, long now) {
    this.id = id;
    this.address = address;
    this.localAddress = localAddress;
    this.connectedNanos = now;
    this.lastNanos = now;
    this.caughtUpNanos = now;
  }

  public long id() {
    return id;
  }

  /** Monotonic. */
  public long connectedNanos() {
    return connectedNanos;
  }

  /** The client's address. */
  public String address() {
    return address;
  }

  /** The client's address without its port. */
  public String host() {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /** Makes it the connection of a user. */
  public void become(Account user, Standing how) {
    account = user;
    standing = how;
    earlyLogin = null;
    unrestricted = permissions().isUnrestricted();
    keyspace = PrivateKeyspace.of(permissions());
  }

  /** The default user's as long as it has not logged in. */
  public Account account() {
    return account;
  }

  public Standing standing() {
    return standing;
  }

  public String userName() {
    return account.user().name();
  }

  /** None unless it has been let in. */
  public Permissions permissions() {
    boolean admitted = standing == Standing.AUTHENTICATED || standing == Standing.PROVISIONAL;
    return admitted ? account.user().permissions() : Permissions.NONE;
  }

  /** Whether it is let in and may run every command: the one thing that most commands ask. */
  public boolean isUnrestricted() {
    return unrestricted;
  }

  /** Null when its user sees the common keyspace. */
  public PrivateKeyspace keyspace() {
    return keyspace;
  }

  public String localAddress() {
    return localAddress;
  }

  /** Sets the consistency now and after each RESET. */
  public void usual(Consistency level) {
    usual = level;
    consistency = level;
  }

  /**
   * {@code RESET}: as after connecting. The log indexes that the session has seen are cleared too.
   */
  public void reset() {
    name = "";
    resp3 = false;
    database = 0;
    noEvict = false;
    noTouch = false;
    order = null;
    moveNotices = false;
    choseReplies = replies == ReplyMode.OFF;
    replies = ReplyMode.ON;
    consistency = usual;
    trace = false;
    lastRead.clear();
    sessionIndexes.clear();
    written.clear();
  }

  /** Appends the fields of {@code CLIENT LIST} about consistency, after a space. */
  public void describeReads(StringBuilder line) {
    line.append(" level=").append(consistency.level());
    line.append(" maxlag=").append(consistency.maxLagMillis());
    lastRead.describe(line);
  }

  /** {@code now}: monotonic nanoseconds. */
  public long ageSeconds(long now) {
    return (now - connectedNanos) / 1_000_000_000L;
  }
}
