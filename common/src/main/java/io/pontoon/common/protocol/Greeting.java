package io.pontoon.common.protocol;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Hello} with the cluster's ID and the fields of the peer secret's handshake. The added
 * fields come last, so a peer of an earlier release reads a greeting as a Hello, and that peer's
 * Hello reads as a greeting without them.
 *
 * @param challenge random bytes; absent if the sender has no secret
 * @param proofs of the end that connects: one for each of its secrets
 * @param requiresSecret whether the sender refuses peers without a common secret
 * @param clusterId distinguishes clusters with the same name; 0 if the sender does not know it
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // A wire message, which is never compared.
public record Greeting(
    Hello.Role role,
    long id,
    String cluster,
    long store,
    byte @Nullable [] challenge,
    byte @Nullable [] proofs,
    boolean requiresSecret,
    long clusterId) {

  public Hello hello() {
    return new Hello(role, id, cluster, store);
  }

  public boolean hasChallenge() {
    return challenge != null && challenge.length > 0;
  }
}
