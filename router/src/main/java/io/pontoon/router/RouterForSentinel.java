package io.pontoon.router;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.router.audit.AuditLog;
import io.pontoon.router.sentinel.ServedRouter;
import io.pontoon.router.status.ReplicaOf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adapts a router to the interface that its Sentinel uses. */
@NullMarked
record RouterForSentinel(RouterCore core, int clientPort) implements ServedRouter {
  @Override
  public long id() {
    return core.membership().id();
  }

  @Override
  public RedisVersion redisVersion() {
    return RedisVersion.of(core.settings());
  }

  @Override
  public AuditLog audit() {
    return core.access().audit();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return core.ready();
  }

  @Override
  public List<HostPort> nodes() {
    return core.membership().neighbors();
  }

  @Override
  public void join(String sentinel, String clients) {
    core.join(sentinel, clients);
  }

  @Override
  public List<Member> members() {
    return core.members();
  }

  @Override
  public Reach reach() {
    return core.membership().reach();
  }

  @Override
  public void replicaOf(@Nullable ReplicaOf master) {
    core.replicaOf(master);
  }

  @Override
  public void disconnectClients(boolean atOnce) {
    core.clientGateway().disconnectClients(atOnce);
  }
}
