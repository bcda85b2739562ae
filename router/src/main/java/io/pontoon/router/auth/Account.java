package io.pontoon.router.auth;

import io.pontoon.common.acl.User;
import io.pontoon.common.acl.Users;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A user, ready to be checked against.
 *
 * @param entry what it was made from; null for one that the map does not hold
 */
public record Account(User user, Users.Entry entry) {
  private static final Logger log = LoggerFactory.getLogger(Account.class);

  /** The default user of a cluster that has never changed it. */
  public static final Account OPEN_DEFAULT = new Account(User.OPEN_DEFAULT, null);

  /** The keyspaces that {@code SIGNUP} makes begin so. */
  public static final String SIGNED_UP = "signup.";

  /** Rules that this build cannot read allow nothing. */
  static Account of(Users.Entry entry) {
    try {
      return new Account(User.stored(entry.name(), entry.rules()), entry);
    } catch (RuntimeException unreadable) {
      log.error("user '{}' is locked out here: its rules cannot be read", entry.name());
      return new Account(User.stored(entry.name(), List.of()), entry);
    }
  }

  /** The account of this name among these users; null when there is none. */
  public static Account find(Users users, String name) {
    Users.Entry entry = users.find(name);
    return entry != null ? of(entry) : name.equals(User.DEFAULT) ? OPEN_DEFAULT : null;
  }

  /** Whether it is the same user, and not one that took the name after that was deleted. */
  public boolean continues(Account earlier) {
    return earlier.isSignedUp() == isSignedUp()
        && (earlier.entry == null || entry == null || entry.created() == earlier.entry.created());
  }

  /** Whether it has made itself, and so may be anybody's, whatever its name. */
  public boolean isSignedUp() {
    return user.permissions().keyspace().startsWith(SIGNED_UP);
  }

  /** Tells it from all other users, also from those who had its name before. */
  public String identity() {
    return user.name().equals(User.DEFAULT) || entry == null
        ? ""
        : entry.created() + ":" + user.name();
  }
}
