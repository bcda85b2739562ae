package io.pontoon.common.acl;

import io.pontoon.common.codec.WhenAbsent;
import java.util.List;
import java.util.stream.Stream;

/**
 * A compare-and-set on {@link Users}: it is made only if none of its users has changed since the
 * revision from which it was computed. So it may be sent twice, and cannot undo a later one.
 *
 * @param found that revision
 * @param set the users that are added or replaced
 * @param removed the names of those that go
 * @param seed the start values that it puts in force, or {@link Users.Seed#NONE}
 */
public record UserChange(long found, List<Users.Entry> set, List<String> removed, Users.Seed seed) {
  @WhenAbsent
  public static final UserChange NONE = new UserChange(0, List.of(), List.of(), Users.Seed.NONE);

  public UserChange {
    set = List.copyOf(set);
    removed = List.copyOf(removed);
  }

  /** Adds or replaces one user. */
  public static UserChange setting(Users found, User user) {
    return new UserChange(
        found.revision(), List.of(Users.Entry.of(user)), List.of(), Users.Seed.NONE);
  }

  /** The names of all users that it concerns. */
  public List<String> names() {
    return Stream.concat(set.stream().map(Users.Entry::name), removed.stream()).toList();
  }

  /** Whether it has been made, or another change that it must not undo. */
  public boolean isOver(Users users) {
    for (String name : names()) {
      Users.Entry entry = users.find(name);
      if ((entry == null ? users.removedAt() : entry.revision()) > found) {
        return true;
      }
    }
    return !seed.equals(Users.Seed.NONE) && users.seed().revision() > found;
  }

  /** Whether the users are as it wants them. */
  public boolean isShownBy(Users users) {
    return removed.stream().allMatch(name -> users.find(name) == null)
        && set.stream()
            .allMatch(wanted ->
                users.find(wanted.name()) instanceof Users.Entry entry
                    && entry.rules().equals(wanted.rules()))
        && (seed.equals(Users.Seed.NONE) || users.seed().fingerprint().equals(seed.fingerprint()));
  }
}
