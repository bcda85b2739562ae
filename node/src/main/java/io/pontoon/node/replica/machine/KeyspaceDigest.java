package io.pontoon.node.replica.machine;

import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.store.DigestWalk;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import java.util.List;

/**
 * The digest of a data group's state: its time, its slots, watched keys, waiting commands, its
 * sessions in their order, and all of its keys. Of the replies that sessions keep, only those of
 * writes are included: replies to reads in the log may rightly differ between replicas.
 */
final class KeyspaceDigest implements StateMachine.DigestSource {
  private final DigestChain chain = new DigestChain();
  private final DigestWalk walk;
  private Digest digest;

  KeyspaceDigest(long stamp, List<byte[]> parts, Sessions sessions, DigestWalk walk) {
    chain.add(stamp);
    parts.forEach(chain::add);
    sessions.digest(chain);
    this.walk = walk;
  }

  @Override
  public long go(long budget) {
    long left = budget > 0 ? walk.go(budget) : budget;
    if (digest == null && walk.complete()) {
      digest = chain.add(walk.digest()).digest();
    }
    return left;
  }

  @Override
  public boolean complete() {
    return digest != null;
  }

  @Override
  public boolean abandoned() {
    return walk.abandoned();
  }

  @Override
  public Digest digest() {
    return digest;
  }
}
