package io.pontoon.common.acl;

import io.pontoon.common.codec.WhenAbsent;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The users of a cluster, as its map holds them. Immutable.
 *
 * @param revision each change has a greater one
 * @param removedAt the revision in which a user was last removed
 * @param entries in order of name; without the default user as long as nobody has changed it
 * @param seed the start values that were last put in force
 */
public record Users(long revision, long removedAt, List<Entry> entries, Seed seed) {
  /** There is only the default user, who needs no password. */
  @WhenAbsent public static final Users NONE = new Users(0, 0, List.of(), Seed.NONE);

  /** Every process holds them all, and is sent them all with each change. */
  public static final int COUNT_MAX = 4096;

  /** Of all names and rules together. */
  public static final int BYTES_MAX = 1 << 20;

  /**
   * One user.
   *
   * @param rules as {@link User#rules} tells them
   * @param created the revision that made it: tells it from a former user of the same name
   * @param revision the one that changed it last
   */
  public record Entry(String name, List<String> rules, long created, long revision) {
    public Entry {
      rules = List.copyOf(rules);
    }

    /** For a {@link UserChange}, which has no revision yet. */
    public static Entry of(User user) {
      return new Entry(user.name(), user.rules(), 0, 0);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * Start values, by which a process finds out whether its own are other ones.
   *
   * @param fingerprint the text of a {@link PasswordHash} of them, as they may hold passwords
   * @param names the users that they define
   * @param revision the one that put them in force
   */
  public record Seed(String fingerprint, List<String> names, long revision) {
    @WhenAbsent public static final Seed NONE = new Seed("", List.of(), 0);

    public Seed {
      names = List.copyOf(names);
    }
  }

  public Users {
    entries = List.copyOf(entries);
  }

  /** Null when there is none of this name. */
  public Entry find(String name) {
    int at =
        Collections.binarySearch(
            entries, new Entry(name, List.of(), 0, 0), Comparator.comparing(Entry::name));
    return at < 0 ? null : entries.get(at);
  }

  /** The next revision, with this change made whatever it has found. */
  public Users with(UserChange change) {
    long next = revision + 1;
    SortedMap<String, Entry> all = new TreeMap<>();
    entries.forEach(entry -> all.put(entry.name, entry));
    change.removed().forEach(all::remove);
    for (Entry set : change.set()) {
      Entry before = all.get(set.name);
      all.put(
          set.name, new Entry(set.name, set.rules, before == null ? next : before.created, next));
    }
    Seed given = change.seed();
    return new Users(
        next,
        change.removed().isEmpty() ? removedAt : next,
        List.copyOf(all.values()),
        given.equals(Seed.NONE) ? seed : new Seed(given.fingerprint, given.names, next));
  }

  /** Bytes of all names and rules. */
  public long bytes() {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.name.length();
      for (String rule : entry.rules) {
        bytes += 1 + rule.length();
      }
    }
    return bytes;
  }
}
