package io.pontoon.common.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One user of Redis's ACL. Immutable. Names and rules have a character for each byte.
 *
 * @param noPass whether any password, or none, is good
 * @param skipsSanitizing {@code skip-sanitize-payload}: remembered and without effect, since every
 *     payload is checked
 */
public record User(
    String name,
    boolean enabled,
    boolean noPass,
    boolean skipsSanitizing,
    List<PasswordHash> passwords,
    Permissions permissions) {
  /** Who a new connection is. */
  public static final String DEFAULT = "default";

  /** The default user until somebody changes it: no password, and all permissions. */
  public static final User OPEN_DEFAULT =
      stored(DEFAULT, List.of("on", "nopass", "~*", "&*", "+@all"));

  private static final int NAME_MAX = 256;

  /**
   * What rules are applied with.
   *
   * @param hasher makes the hash of a password's digest, with a new salt
   * @param allChannels {@code acl-pubsub-default}: whether a new selector allows all channels
   */
  public record Defaults(Function<byte[], PasswordHash> hasher, boolean allChannels) {
    /** For finding out whether rules are sound: its hashes are quick, and protect nothing. */
    public static final Defaults TRIAL =
        new Defaults(
            digest -> PasswordHash.of(digest, 0, new byte[PasswordHash.SALT_BYTES]), false);
  }

  public User {
    passwords = List.copyOf(passwords);
  }

  /**
   * A new user: off, without a password and without permissions.
   *
   * @throws AclException when no user can have this name
   */
  public static User named(String name, Defaults defaults) {
    if (hasSpace(name)) {
      throw new AclException("Usernames can't contain spaces or null characters");
    }
    if (name.length() > NAME_MAX) {
      throw new AclException("Usernames can't be longer than " + NAME_MAX + " bytes");
    }
    return new UserBuilder(name, defaults).build();
  }

  /** Whether a user can have this name. */
  public static boolean isName(String name) {
    return name.length() <= NAME_MAX && !hasSpace(name);
  }

  /** The user whose {@link #rules} these are. Quick: they hold no password. */
  public static User stored(String name, List<String> rules) {
    return new UserBuilder(name, Defaults.TRIAL).restore(rules).build();
  }

  /**
   * The user after {@code ACL SETUSER}. Slow when a rule names a password.
   *
   * @throws AclException in Redis's words, for the first rule that is wrong
   */
  public User with(List<String> words, Defaults defaults) {
    return new UserBuilder(name, defaults).restore(rules()).apply(words).build();
  }

  /** Whether a connection is this user without having logged in. */
  public boolean isOpen() {
    return enabled && noPass;
  }

  /** As {@code ACL GETUSER} tells them. */
  public List<String> flags() {
    List<String> flags = new ArrayList<>(List.of(enabled ? "on" : "off"));
    if (noPass) {
      flags.add("nopass");
    }
    flags.add(skipsSanitizing ? "skip-sanitize-payload" : "sanitize-payload");
    return flags;
  }

  /** The rules that make this user of a new one, as {@code ACL LIST} tells them. */
  public List<String> rules() {
    List<String> rules = flags();
    passwords.forEach(password -> rules.add("#" + password.text()));
    rules.addAll(permissions.rules());
    return rules;
  }

  /** Whether the text has what C calls a space, or a zero byte. */
  static boolean hasSpace(String text) {
    return text.chars().anyMatch(c -> c == 0 || c == ' ' || c >= '\t' && c <= '\r');
  }
}
