package io.pontoon.router.auth;

import io.pontoon.common.acl.User;
import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.common.topology.ClusterMap;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * The users by which a router goes: those of the newest map that any of its loops has, and over
 * them its own start values until the map has these, too. Thread-safe.
 */
public final class UserDirectory {
  /**
   * What the users are made of.
   *
   * @param cluster null before the first map
   * @param agreed whether that map comes from the meta group, and is not one that a new node has
   *     made up to begin with
   * @param own start values on their way into the map; null until they are hashed
   */
  private record Sources(Users cluster, boolean agreed, UserChange own) {}

  /** The users at one moment. Immutable. */
  public static final class Snapshot {
    private final Sources sources;
    private final SortedMap<String, Account> accounts = new TreeMap<>();

    private Snapshot(Sources sources, Snapshot before) {
      this.sources = sources;
      if (!isKnown()) {
        return;
      }
      accounts.put(User.DEFAULT, Account.OPEN_DEFAULT);
      boolean pending = !sources.own.equals(UserChange.NONE);
      for (Users.Entry entry :
          (pending ? sources.cluster.with(sources.own) : sources.cluster).entries()) {
        Account known = before.find(entry.name());
        accounts.put(
            entry.name(), known != null && entry.equals(known.entry()) ? known : Account.of(entry));
      }
    }

    /** Until then there are no accounts, and nobody can tell who may do what. */
    public boolean isKnown() {
      return sources.cluster != null && sources.own != null;
    }

    /** Whether the users are those of the cluster, and not a new node's guess at them. */
    public boolean isAgreed() {
      return isKnown() && sources.agreed;
    }

    /** Null when there is none of this name. */
    public Account find(String name) {
      return accounts.get(name);
    }

    /** In order of name. */
    public Collection<Account> all() {
      return Collections.unmodifiableCollection(accounts.values());
    }
  }

  private final AtomicReference<Snapshot> current;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  UserDirectory(boolean hasStartValues) {
    Sources none = new Sources(null, false, hasStartValues ? null : UserChange.NONE);
    current = new AtomicReference<>(new Snapshot(none, null));
  }

  public Snapshot current() {
    return current.get();
  }

  /** {@code listener} is called after each change, on the thread that has made it. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** A loop has a new map; another loop may have had a newer one. */
  void follow(ClusterMap map) {
    boolean agreed = map.clusterId() != 0;
    change(old ->
        old.cluster == null
                || map.users().revision() > old.cluster.revision()
                || agreed && !old.agreed
            ? new Sources(map.users(), agreed, old.own)
            : old);
  }

  /** Sets the start values that the map does not have; {@link UserChange#NONE} when it has all. */
  void pending(UserChange own) {
    change(old -> own.equals(old.own) ? old : new Sources(old.cluster, old.agreed, own));
  }

  private void change(UnaryOperator<Sources> change) {
    while (true) {
      Snapshot before = current.get();
      Sources sources = change.apply(before.sources);
      if (sources == before.sources) {
        return;
      }
      if (current.compareAndSet(before, new Snapshot(sources, before))) {
        listeners.forEach(Runnable::run);
        return;
      }
    }
  }
}
