package io.pontoon.router.auth;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.cluster.ClusterClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all loops of a router share about users. Thread-safe. */
public final class AccessControl {
  /**
   * As whom a process logs in at its own port, to save a backup or to leave the cluster. No other
   * user can have a name with a space.
   */
  public static final String OWN_USER = "this process";

  private static final Logger logger = LoggerFactory.getLogger(AccessControl.class);

  static final String BUSY = "BUSY too many logins are queued; try again; not executed";

  private static final Account OWN =
      new Account(User.stored("(process)", User.OPEN_DEFAULT.rules()), null);

  private final RouterConfig config;
  private final StartValues startValues;
  private final Map<String, Account> startAccounts = new TreeMap<>();
  private final Clock clock;
  private final UserDirectory users;
  private final Passwords passwords;
  private final HashingQueue hashing;
  private final AclLog log;
  private final AuditLog audit;
  private final AtomicBoolean seeds = new AtomicBoolean();
  private final AtomicReference<ClusterSettings> settings =
      new AtomicReference<>(ClusterSettings.DEFAULTS);

  /** Null until somebody asks for it. */
  private final AtomicReference<String> ownPassword = new AtomicReference<>();

  private volatile boolean closed;

  /**
   * @param background hashes passwords and reads the ACL file, one task at a time
   * @throws AclException when the start values are wrong
   */
  public AccessControl(RouterConfig config, Clock clock, Executor background) {
    this.config = config;
    this.startValues = StartValues.read(config);
    Placeholders.warnings(config, startValues).forEach(logger::warn);
    for (User user : startValues.users(User.Defaults.TRIAL)) {
      startAccounts.put(user.name(), new Account(user, null));
    }
    this.clock = clock;
    this.users = new UserDirectory(hasStartValues() || hasStartOptions());
    this.passwords = new Passwords(clock);
    this.hashing = new HashingQueue(background);
    this.log = new AclLog(clock);
    this.audit = new AuditLog(config, clock);
  }

  /**
   * A loop has a new map. The first one that has any applies the start values: those of options
   * first, because clients are served as soon as the users are known.
   *
   * @param applyOptions runs its argument when the options are in force, or overdue
   */
  public void follow(ClusterClient cluster, Scheduler loop, Consumer<Runnable> applyOptions) {
    ClusterMap map = cluster.table().map();
    ClusterSettings found = map.settings();
    log.length(
        settings
            .updateAndGet(known -> found.revision() > known.revision() ? found : known)
            .number("acllog-max-len"));
    users.follow(map);
    if (!seeds.getAndSet(true)) {
      applyOptions.accept(
          hasStartValues()
              ? new Seeder(this, config, startValues, cluster, loop)::begin
              : () -> users.pending(UserChange.NONE));
    }
  }

  public boolean hasStartOptions() {
    return !config.options().isEmpty();
  }

  public boolean hasStartValues() {
    return StartValues.areGiven(config);
  }

  /** Whether only loopback is served while the default user needs no password. */
  public boolean isProtected() {
    return settings
        .get()
        .find("protected-mode")
        .map("yes"::equals)
        .orElse(config.get(AuthConfig.PROTECTED_MODE) == Switch.ON);
  }

  /** What rules are applied with. */
  public User.Defaults defaults() {
    return new User.Defaults(
        passwords::hash, settings.get().text("acl-pubsub-default").equals("allchannels"));
  }

  /** The plan of {@code ACL LOAD}, for a {@link UsersUpdate}: it reads the file. */
  public Function<Users, UserChange> loadingFile() {
    return found -> new Seeding(this, StartValues.read(config)).replacingAll(found);
  }

  /** So many random hexadecimal digits, fit for a password. */
  public static String randomDigits(int count) {
    return HexFormat.of().formatHex(Passwords.random((count + 1) / 2)).substring(0, count);
  }

  /** The password of {@link #OWN_USER}; it never leaves this process but to come back. */
  public String ownPassword() {
    return ownPassword.updateAndGet(known -> known != null ? known : randomDigits(64));
  }

  /** Null unless these are the name and the password of this process. */
  Account ownAccount(String name, byte[] digest) {
    String own = ownPassword.get();
    return own != null
            && name.equals(OWN_USER)
            && MessageDigest.isEqual(
                digest, PasswordHash.digest(own.getBytes(StandardCharsets.US_ASCII)))
        ? OWN
        : null;
  }

  /** Whether it is that of {@link #OWN_USER}, which no change of users concerns. */
  public static boolean isOwn(Account account) {
    return account == OWN;
  }

  /**
   * The account of this name; null when there is none. A router without start values that knows no
   * users yet has nothing to hide but its own counters, and tells of an open default user.
   */
  public Account account(String name) {
    UserDirectory.Snapshot current = users.current();
    return current.isKnown() || hasStartValues()
        ? current.find(name)
        : Account.find(Users.NONE, name);
  }

  /** The account of this name as the start values define it; null if they do not. */
  public Account startAccount(String name) {
    return startAccounts.get(name);
  }

  public UserDirectory users() {
    return users;
  }

  public AclLog log() {
    return log;
  }

  public AuditLog audit() {
    return audit;
  }

  /** The ACL file is looked at no more. */
  public void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  Clock clock() {
    return clock;
  }

  Passwords passwords() {
    return passwords;
  }

  HashingQueue hashing() {
    return hashing;
  }
}
