package io.pontoon.common.acl;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What one user may do. Immutable. */
public final class Permissions {
  /** Those of a client that has not logged in. */
  public static final Permissions NONE = new Permissions(List.of(new Selector(false)), "");

  /** Between rules in {@link #encoded}; no rule holds it. */
  private static final String SEPARATOR = "\n";

  /** The rule that gives a user a private keyspace begins so, and ends with that one's name. */
  static final String KEYSPACE = "keyspace=";

  /** The part before the key, in the channels of keyspace events that name one. */
  private static final Pattern KEY_CHANNEL =
      Pattern.compile(
          "__(keyspace|subkeyspace|subkeyspaceitem)@[^:]*:?|__subkeyspaceevent@[^|]*\\|?");

  private static final Pattern EVENT_CHANNEL = Pattern.compile("__(sub)?keyevent@");

  /** They come with each script of a restricted user. Nothing but time depends on this cache. */
  private static final Cache<String, Permissions> DECODED =
      Caffeine.newBuilder().maximumSize(1024).executor(Runnable::run).build();

  private final List<Selector> selectors;
  private final String keyspace;
  private final String keyPrefix;
  private final boolean unrestricted;
  private final String encoded;

  /** {@code selectors}: the user's own rules first; nobody changes them any more. */
  Permissions(List<Selector> selectors, String keyspace) {
    this.selectors = List.copyOf(selectors);
    this.keyspace = keyspace;
    this.keyPrefix = PrefixRules.PRIVATE_KEYSPACE + keyspace + ":";
    this.unrestricted = keyspace.isEmpty() && selectors.stream().anyMatch(Selector::allowsAll);
    this.encoded = String.join(SEPARATOR, rules());
  }

  /** The permissions that {@link #encoded} has told; throws {@link AclException} for other text. */
  public static Permissions decode(String encoded) {
    return DECODED.get(
        encoded, text -> User.stored("", List.of(text.split(SEPARATOR, -1))).permissions());
  }

  /** As one text, a character for each byte. */
  public String encoded() {
    return encoded;
  }

  /** Whether every command is allowed with any arguments, so that nothing need be checked. */
  public boolean isUnrestricted() {
    return unrestricted;
  }

  /** The name of the user's private keyspace; empty when it sees the common one. */
  public String keyspace() {
    return keyspace;
  }

  /** The user's own rules, then its further selectors. */
  public List<Selector> selectors() {
    return selectors;
  }

  /**
   * Why the command is not allowed; null when it is. An allowed one on keys allocates nothing.
   *
   * @param args with the keys as the client knows them
   * @param cursor any that the calling thread owns
   */
  public Denial check(CommandSpec spec, Args args, KeyCursor cursor) {
    if (!keyspace.isEmpty() && leavesKeyspace(spec, args)) {
      return new Denial(Denial.Reason.COMMAND, spec.name(), 0);
    }
    if (!keyspace.isEmpty() && forgesEvent(spec, args)) {
      return new Denial(Denial.Reason.CHANNEL, args.text(0), 0);
    }
    Denial furthest = null;
    for (int i = 0; i < selectors.size(); i++) {
      Denial denial = selectors.get(i).check(spec, args, cursor);
      if (denial == null) {
        return null;
      }
      furthest = furthest == null || denial.isFurtherThan(furthest) ? denial : furthest;
    }
    return furthest;
  }

  /** Whether the user may run a command without keys, given as {@code container|subcommand}. */
  public boolean allows(String name) {
    return check(CommandTable.standard().find(name), Args.of(List.of()), new KeyCursor()) == null;
  }

  /** Whether no call of these commands on these keys can be denied. */
  public boolean allowsEach(List<CommandSpec> commands, List<byte[]> keys) {
    return isUnrestricted() || selectors.stream().anyMatch(each -> each.allowsEach(commands, keys));
  }

  /** Whether the command shows or changes what belongs to others, whatever prefix its keys get. */
  private static boolean leavesKeyspace(CommandSpec spec, Args args) {
    return switch (spec.name()) {
      case "keys", "scan" -> false;
      // They are in @admin, but show nothing of other users, and Sentinel clients send ROLE.
      case "role", "lastsave" -> false;
      case "ft.config" -> args.count() == 0 || !(args.is(0, "GET") || args.is(0, "HELP"));
      case "client|tracking", "client|outcome" -> true;
      // Others would run its code, with their own permissions.
      case "function|load", "function|restore", "function|delete", "function|flush" -> true;
      // These show the code and the key prefixes of others.
      case "function|list", "function|dump", "locality", "locality|list", "locality|rules" -> true;
      default ->
          spec.has(CommandSpec.Flag.ADMIN)
              || spec.aclCategories().contains("admin")
              || spec.route() != CommandSpec.Route.ROUTER && !spec.hasKeys();
    };
  }

  /** Whether subscribers would take the message for a keyspace event. */
  private static boolean forgesEvent(CommandSpec spec, Args args) {
    return spec.name().equals("publish")
        && args.count() > 0
        && (KEY_CHANNEL.matcher(args.text(0)).lookingAt()
            || EVENT_CHANNEL.matcher(args.text(0)).lookingAt());
  }

  /** Whether the user may learn of the key with this stored name, without its database. */
  public boolean seesKey(String stored) {
    return keyspace.isEmpty() || stored.startsWith(keyPrefix);
  }

  /** Whether any selector lets the user read a key, named as the user knows it. */
  public boolean readsKey(String key) {
    return unrestricted || selectors.stream().anyMatch(selector -> selector.readsKey(key));
  }

  /** Whether the user may read every key of the cluster. */
  public boolean readsAllKeys() {
    return keyspace.isEmpty() && selectors.stream().anyMatch(Selector::readsAllKeys);
  }

  /** Whether the user may read and write the key with this stored name, without its database. */
  public boolean updatesKey(String stored) {
    if (!seesKey(stored)) {
      return false;
    }
    String key = keyspace.isEmpty() ? stored : stored.substring(keyPrefix.length());
    return selectors.stream().anyMatch(selector -> selector.updatesKey(key));
  }

  /** Whether PUBSUB may show this channel. As in Redis, users of the common keyspace see all. */
  public boolean seesChannel(String name) {
    if (keyspace.isEmpty()) {
      return true;
    }
    Matcher prefix = KEY_CHANNEL.matcher(name);
    return allowsChannel(name, false)
        && (!prefix.lookingAt() || seesKey(name.substring(prefix.end())));
  }

  /**
   * Redis's error for a SORT whose patterns could lead to keys that the user may not read; null for
   * every other command.
   */
  public String sortError(CommandSpec spec, Args args) {
    if (!spec.name().startsWith("sort")
        || keyspace.isEmpty() && selectors.stream().anyMatch(s -> s.readsAllKeys(spec, args))) {
      return null;
    }
    for (int i = 1; i + 1 < args.count(); i++) {
      if (args.is(i, "GET") || args.is(i, "BY") && args.text(i + 1).contains("*")) {
        String option = args.is(i, "GET") ? "GET" : "BY";
        return "ERR " + option + " option of SORT denied due to insufficient ACL permissions.";
      }
      i += args.is(i, "LIMIT") ? 2 : args.is(i, "BY") || args.is(i, "STORE") ? 1 : 0;
    }
    return null;
  }

  /** Whether the command may read, or write, every key that has one of these prefixes. */
  public boolean coversPrefixes(
      CommandSpec spec, Args args, List<String> prefixes, boolean writes) {
    return unrestricted
        || selectors.stream()
            .anyMatch(selector ->
                prefixes.stream()
                    .allMatch(each -> selector.coversPrefix(spec, args, each, writes)));
  }

  /** Whether the user may stay subscribed to a channel or pattern. */
  public boolean allowsChannel(String name, boolean isPattern) {
    return selectors.stream().anyMatch(selector -> selector.allowsChannel(name, isPattern));
  }

  /** The rules that make them; a selector in parentheses is one. */
  List<String> rules() {
    List<String> rules = new ArrayList<>(selectors.getFirst().rules());
    if (!keyspace.isEmpty()) {
      rules.addFirst(KEYSPACE + keyspace);
    }
    for (Selector selector : selectors.subList(1, selectors.size())) {
      rules.add("(" + String.join(" ", selector.rules()) + ")");
    }
    return rules;
  }
}
