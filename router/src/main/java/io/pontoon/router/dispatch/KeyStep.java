package io.pontoon.router.dispatch;

import io.pontoon.common.command.Across;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.pipeline.Step;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.Request;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command or a MULTI block that names all its keys and never blocks, as a step of a pipeline. */
@NullMarked
class KeyStep extends Step {
  private final GroupRouting routing;

  /** The table by which {@link #target} was found. */
  private @Nullable RouteTable routedBy;

  private int target;

  KeyStep(GroupRouting routing, Request request) {
    super(request);
    this.routing = routing;
  }

  @Override
  protected int route(RouteTable routes) {
    if (routedBy != routes) {
      routedBy = routes;
      int found = routing.groupOf(request, routes);
      target = found == KeyGroups.SEVERAL ? SEVERAL : found == KeyGroups.NONE ? ALONE : found;
    }
    return target;
  }

  @Override
  protected void runAlone() {
    RouteTable routes = request.client().clusterClient().table();
    int found = route(routes);
    routing.byKeys(
        request, found == SEVERAL ? KeyGroups.SEVERAL : found == ALONE ? KeyGroups.NONE : found);
  }

  @Override
  protected boolean isPlain() {
    return true;
  }

  @Override
  protected boolean isCertain() {
    return routing.isExact(request);
  }

  @Override
  protected boolean isRead() {
    Level level = request.session().consistency().level();
    return !request.spec().isWrite()
        && (level == Level.STRONG || level == Level.QUORUM)
        && (target != SEVERAL || request.spec().across() == Across.SPLIT);
  }

  @Override
  protected boolean mayJoin() {
    return request.client().tracking() == null && routing.needsNoValues(request);
  }
}
