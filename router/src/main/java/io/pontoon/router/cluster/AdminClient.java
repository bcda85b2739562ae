package io.pontoon.router.cluster;

import io.pontoon.common.acl.UserChange;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.LeaderCache;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends administrative requests to the leader of the meta group. A request is sent again until the
 * leader has replied, but a change that may have been made is never sent twice. Used on one loop.
 * Pure: time is an argument.
 */
final class AdminClient {
  /** Bound on waiting requests. */
  private static final int WAITING_MAX = 256;

  private static final String UNKNOWN =
      "INDETERMINATE the leader of the meta group did not confirm; the change may or may not be"
          + " made, now or later";
  private static final String NOBODY =
      "CLUSTERDOWN The cluster is down: no leader of the meta group within the deadline; not"
          + " executed";
  private static final String TOO_MANY = "BUSY too many changes are queued; not executed";

  /** Sends a request to a node. */
  @FunctionalInterface
  interface Post {
    /** False when there is no connection. */
    boolean send(int node, AdminRequest request);
  }

  private static final class Change {
    final List<String> words;
    final UserChange users;
    final boolean harmless;
    final long deadline;
    final Consumer<AdminResult> then;
    long id;

    /** The node that has the request and has not replied; 0 for none. */
    int asked;

    Change(
        List<String> words,
        UserChange users,
        boolean harmless,
        long deadline,
        Consumer<AdminResult> then) {
      this.words = words;
      this.users = users;
      this.harmless = harmless;
      this.deadline = deadline;
      this.then = then;
    }
  }

  private final Post post;
  private final long patience;
  private final LeaderCache leaderCache;
  private final List<Change> waiting = new ArrayList<>();
  private long serial;
  private long notBefore = Long.MIN_VALUE;

  AdminClient(Post post, ClientSettings settings) {
    this.post = post;
    this.patience = settings.deadline();
    this.leaderCache = new LeaderCache(new int[0], settings.backoffFirst(), settings.backoffMax());
  }

  /** The node believed to lead the meta group; 0 when none is known. */
  int leader() {
    return leaderCache.leader();
  }

  void replicas(int[] nodes) {
    leaderCache.replicas(nodes);
  }

  /**
   * Sends a request; {@code then} is called once with the result.
   *
   * @param harmless whether it may be executed twice
   */
  void ask(List<String> words, boolean harmless, long now, Consumer<AdminResult> then) {
    add(new Change(List.copyOf(words), UserChange.NONE, harmless, now + patience, then), now);
  }

  /** The same for a change of users, which may be executed twice. */
  void ask(UserChange users, long now, Consumer<AdminResult> then) {
    add(new Change(AdminRequest.CHANGE_USERS, users, true, now + patience, then), now);
  }

  private void add(Change change, long now) {
    if (waiting.size() >= WAITING_MAX) {
      change.then.accept(new AdminResult(false, TOO_MANY));
      return;
    }
    waiting.add(change);
    pump(now);
  }

  private void pump(long now) {
    for (Change change : List.copyOf(waiting)) {
      if (change.asked == 0 && now >= notBefore && leaderCache.replicas() > 0) {
        send(change, now);
      }
    }
  }

  private void send(Change change, long now) {
    boolean known = leaderCache.leader() != 0;
    int node = known ? leaderCache.leader() : leaderCache.nextReplica();
    change.id = ++serial;
    if (post.send(node, new AdminRequest(change.id, change.words, change.users))) {
      change.asked = node;
    } else {
      leaderCache.lost();
      notBefore = now + leaderCache.backoff();
    }
  }

  void onReply(int node, AdminReply reply, long now) {
    Change change = find(reply.id());
    if (change == null || change.asked != node) {
      return; // the request was given up
    }
    switch (reply.status()) {
      case DONE -> {
        leaderCache.proved(node);
        end(change, new AdminResult(true, reply.text()));
      }
      case REFUSED -> {
        leaderCache.proved(node);
        end(change, new AdminResult(false, "ERR " + reply.text()));
      }
      case NOT_LEADER -> {
        change.asked = 0;
        if (leaderCache.leader() == node || leaderCache.leader() == 0) {
          notBefore = leaderCache.refused(node, reply.leader()) ? now : now + leaderCache.backoff();
        }
        pump(now);
      }
      case UNSETTLED -> {
        leaderCache.refused(node, reply.leader());
        lost(change);
        notBefore = now + leaderCache.backoff();
      }
    }
  }

  private Change find(long id) {
    for (Change change : waiting) {
      if (change.id == id && change.asked != 0) {
        return change;
      }
    }
    return null;
  }

  /** The node that has the request will not reply to it. */
  private void lost(Change change) {
    change.asked = 0;
    if (!change.harmless) {
      end(change, new AdminResult(false, UNKNOWN));
    }
  }

  private void end(Change change, AdminResult answer) {
    waiting.remove(change);
    change.then.accept(answer);
  }

  void onLeaderInfo(long term, int leader, long now) {
    if (leaderCache.told(term, leader)) {
      notBefore = now;
      pump(now);
    }
  }

  void onNodeDown(int node, long now) {
    if (leaderCache.leader() == node) {
      leaderCache.lost();
    }
    for (Change change : List.copyOf(waiting)) {
      if (change.asked == node) {
        lost(change);
      }
    }
    pump(now);
  }

  /** Returns whether anything waits. */
  boolean onTimer(long now) {
    for (Change change : List.copyOf(waiting)) {
      if (now - change.deadline >= 0) {
        boolean open = change.asked != 0 && !change.harmless;
        end(change, new AdminResult(false, open ? UNKNOWN : NOBODY));
      }
    }
    pump(now);
    return !waiting.isEmpty();
  }
}
