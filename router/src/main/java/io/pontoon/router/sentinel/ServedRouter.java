package io.pontoon.router.sentinel;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.status.ReplicaOf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A Sentinel's interface to its router. Its methods may be called on any thread, and never block.
 */
@NullMarked
public interface ServedRouter {
  /**
   * A router's connectivity. {@code nodes} counts the nodes to which every router keeps a link, and
   * {@code reached} counts those of them that this router reaches.
   *
   * @param hasMemberList whether gossip has shown this router the complete member list at least
   *     once
   */
  record Reach(int reached, int nodes, boolean hasMemberList) {
    boolean isMinority() {
      return 2 * reached < nodes;
    }
  }

  /** The router's ID among the members. */
  long id();

  int clientPort();

  RedisVersion redisVersion();

  AuditLog audit();

  /** Completed when the router has the cluster's map and users. */
  CompletableFuture<Void> ready();

  /** The peer addresses of some nodes, once the router is ready. */
  List<HostPort> nodes();

  /** Joins the gossip with these addresses. Called once. */
  void join(String sentinel, String clients);

  List<Member> members();

  Reach reach();

  /** Sets the role that the client port reports; null for a master. */
  void replicaOf(@Nullable ReplicaOf master);

  /** Closes the client connections: at once, or each after its next reply. */
  void disconnectClients(boolean atOnce);
}
