package io.pontoon.common.net;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.Greeting;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.tls.PeerSecret;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One end of the challenge-response handshake on a link. The accepting end sends a challenge, the
 * connecting end replies with its own challenge and its proofs, and the accepting end then sends
 * its proofs. A proof covers both challenges, both identities and its direction, so it cannot be
 * replayed or reflected.
 */
@NullMarked
final class SecretHandshake {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int CHALLENGE_BYTES = 16;
  private static final byte[] EMPTY = {};

  private final PeerSecret secret;
  private final Hello self;
  private final boolean accepts;
  private final byte[] challenge;

  SecretHandshake(PeerSecret secret, Hello self, boolean accepts) {
    this.secret = secret;
    this.self = self;
    this.accepts = accepts;
    this.challenge = new byte[secret.isSet() ? CHALLENGE_BYTES : 0];
    if (secret.isSet()) {
      RANDOM.nextBytes(challenge);
    }
  }

  /**
   * This end's greeting. It includes proofs only if the other end's greeting, {@code theirs}, is
   * given.
   */
  Greeting greeting(@Nullable Greeting theirs, long clusterId) {
    byte[] proofs = theirs != null && takesPlace(theirs) ? proofs(theirs) : EMPTY;
    return new Greeting(
        self.role(),
        self.id(),
        self.cluster(),
        self.store(),
        challenge,
        proofs,
        isRequired(),
        clusterId);
  }

  /** Whether both ends have a secret, and so exchange proofs. */
  boolean takesPlace(Greeting theirs) {
    return secret.isSet() && theirs.hasChallenge();
  }

  private boolean isRequired() {
    return secret.isRequired();
  }

  /** This end's proofs, concatenated. */
  byte[] proofs(Greeting theirs) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    secret.proofs(transcript(theirs, accepts)).forEach(all::writeBytes);
    return all.toByteArray();
  }

  /** Whether the other end's proofs show a common secret. */
  boolean verifies(Greeting theirs, byte @Nullable [] proofs) {
    if (proofs == null || !takesPlace(theirs)) {
      return false;
    }
    boolean found = false;
    for (byte[] expected : secret.proofs(transcript(theirs, !accepts))) {
      for (int at = 0; at + PeerSecret.PROOF_BYTES <= proofs.length; at += PeerSecret.PROOF_BYTES) {
        byte[] given = Arrays.copyOfRange(proofs, at, at + PeerSecret.PROOF_BYTES);
        found |= MessageDigest.isEqual(expected, given);
      }
    }
    return found;
  }

  /**
   * Counts the handshake's outcome in the metrics, and returns whether the other end has tried a
   * wrong secret.
   */
  boolean countsAsWrong(Greeting theirs, byte @Nullable [] proofs) {
    if (!secret.isSet()) {
      return false;
    }
    PeerSecret.Outcome outcome;
    if (!theirs.hasChallenge()) {
      outcome = PeerSecret.Outcome.MISSING;
    } else {
      outcome = verifies(theirs, proofs) ? PeerSecret.Outcome.OK : PeerSecret.Outcome.WRONG;
    }
    secret.count(outcome);
    return outcome == PeerSecret.Outcome.WRONG;
  }

  /** Why the link must be closed, with the remedy; null if it may open. */
  @Nullable String refusal(Greeting theirs, byte @Nullable [] proofs) {
    if (verifies(theirs, proofs) || !(isRequired() || theirs.requiresSecret())) {
      return null;
    }
    if (!secret.isSet()) {
      return "it requires a peer secret; give this process the cluster's cluster.secret-file";
    }
    return theirs.hasChallenge()
        ? "its peer secret differs; the files cluster.secret-file need a common line"
        : "it has no peer secret; give it the cluster's cluster.secret-file";
  }

  private byte[] transcript(Greeting theirs, boolean ofAcceptingEnd) {
    byte[] own = part(self, challenge);
    byte[] other = part(theirs.hello(), Objects.requireNonNull(theirs.challenge()));
    return ByteBuffer.allocate(1 + own.length + other.length)
        .put((byte) (ofAcceptingEnd ? 1 : 0))
        .put(accepts ? own : other)
        .put(accepts ? other : own)
        .array();
  }

  private static byte[] part(Hello hello, byte[] challenge) {
    byte[] identity = MessageCodec.encode(hello);
    return ByteBuffer.allocate(2 * Integer.BYTES + identity.length + challenge.length)
        .putInt(identity.length)
        .put(identity)
        .putInt(challenge.length)
        .put(challenge)
        .array();
  }
}
