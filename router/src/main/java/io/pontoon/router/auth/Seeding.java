package io.pontoon.router.auth;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import java.util.List;
import java.util.stream.Stream;

/**
 * One set of {@link StartValues} on its way into the map. Hashes their passwords once, however
 * often the change is computed. Used on the thread that hashes.
 */
final class Seeding {
  private final AccessControl access;
  private final StartValues values;
  private List<Users.Entry> entries;
  private Users.Seed seed;

  /** The last fingerprint that was found to be that of other values. */
  private String other = "";

  Seeding(AccessControl access, StartValues values) {
    this.access = access;
    this.values = values;
  }

  /**
   * Sets the users that the values define, and removes those that only the start values before them
   * did. {@link UserChange#NONE} when they have been put in force already: what was changed by
   * commands since then stays.
   */
  UserChange unlessInForce(Users users) {
    String fingerprint = users.seed().fingerprint();
    if (!fingerprint.equals(other) && new PasswordHash(fingerprint).matches(values.digest())) {
      return UserChange.NONE;
    }
    other = fingerprint;
    return replacing(users, users.seed().names().stream());
  }

  /**
   * {@code ACL LOAD}: sets the users that the values define, and removes all others.
   *
   * @throws AclException when a rule is wrong
   */
  UserChange replacingAll(Users users) {
    return replacing(users, users.entries().stream().map(Users.Entry::name));
  }

  /** The default user is never removed: that would take its password away. */
  private UserChange replacing(Users users, Stream<String> former) {
    if (entries == null) {
      entries = values.users(access.defaults()).stream().map(Users.Entry::of).toList();
      String fingerprint = access.passwords().hash(values.digest()).text();
      seed = new Users.Seed(fingerprint, List.copyOf(values.rules().keySet()), 0);
    }
    List<String> removed =
        former
            .filter(name -> !name.equals(User.DEFAULT) && !values.rules().containsKey(name))
            .toList();
    return new UserChange(users.revision(), entries, removed, seed);
  }
}
