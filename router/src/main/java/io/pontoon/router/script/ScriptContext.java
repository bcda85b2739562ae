package io.pontoon.router.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.router.cluster.group.RouteTable;
import org.jspecify.annotations.NullMarked;

/**
 * What {@link ScriptRouting} must know about the current state and the client.
 *
 * @param now monotonic nanoseconds
 * @param micros the router's Unix time
 * @param tracksKeys whether the client has {@code CLIENT TRACKING} on
 * @param readsReplicas whether its reads may go to a replica that lags, and so may not know that a
 *     slot has left
 * @param home the group into which the script's slots were gathered, and which gets it as if the
 *     cluster had no other; else {@link ScriptRouting#ROUTER}
 */
@NullMarked
public record ScriptContext(
    RouteTable routes,
    long now,
    long micros,
    Permissions permissions,
    boolean tracksKeys,
    boolean readsReplicas,
    int home) {

  boolean isGathered() {
    return home != ScriptRouting.ROUTER;
  }

  int version() {
    return routes.map().version();
  }
}
