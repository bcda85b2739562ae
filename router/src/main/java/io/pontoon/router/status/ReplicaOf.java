package io.pontoon.router.status;

import org.jspecify.annotations.NullMarked;

/**
 * The master of a router that Sentinel names as a replica. Client libraries compare the role in
 * {@code ROLE} or {@code INFO} with the one that they asked Sentinel for.
 *
 * @param isLinkUp false while this router cannot serve
 */
@NullMarked
public record ReplicaOf(String host, int port, boolean isLinkUp) {
  /** The value for a router that cannot serve and knows no other that can. */
  public static final ReplicaOf UNKNOWN = new ReplicaOf("?", 0, false);
}
