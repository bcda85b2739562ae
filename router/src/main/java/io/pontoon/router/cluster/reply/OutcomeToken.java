package io.pontoon.router.cluster.reply;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.wire.CommandTrace;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The second word of an error {@code INDETERMINATE}: by it any router can ask what became of the
 * write. It holds all that is needed, so no router has to remember it. It is signed with the
 * cluster's key, because an edited token could name another client's write.
 */
public sealed interface OutcomeToken {

  /** Whether the write's reply is in RESP3. */
  boolean resp3();

  /** A command that one group was to carry out. */
  record OfCommand(boolean resp3, int group, CommandTrace trace) implements OutcomeToken {}

  /**
   * A transaction over several groups.
   *
   * @param known for each group an index of its log that is older than its part
   * @param recipe how the reply is made of those of the groups; empty when that is not known
   */
  record OfTransaction(
      boolean resp3, long loop, long number, List<Integer> groups, List<Long> known, byte[] recipe)
      implements OutcomeToken {}

  /** The error for the client; {@code key} as for {@link #word}. */
  default Failure error(String key, String text) {
    return new Failure(Failure.Kind.INDETERMINATE, "INDETERMINATE " + word(key) + " " + text);
  }

  /** Whether {@code word}, from which this token was parsed, bears the signature of the key. */
  default boolean isSigned(String word, String key) {
    return MessageDigest.isEqual(
        word(key).getBytes(StandardCharsets.UTF_8), word.getBytes(StandardCharsets.UTF_8));
  }

  /** The word that {@link #parse} reads. It has no signature if the key is empty. */
  default String word(String key) {
    ByteWriter to = new ByteWriter(64);
    to.extend(2);
    switch (this) {
      case OfCommand command -> {
        to.putByte(resp3() ? 1 : 0);
        to.putVarint(command.group());
        byte[] trace = command.trace().encode();
        to.putSized(trace, 0, trace.length);
      }
      case OfTransaction transaction -> {
        to.putByte(resp3() ? 3 : 2);
        to.putVarint(transaction.loop());
        to.putVarint(transaction.number());
        to.putVarint(transaction.groups().size());
        for (int i = 0; i < transaction.groups().size(); i++) {
          to.putVarint(transaction.groups().get(i));
          to.putVarint(transaction.known().get(i));
        }
        to.putSized(transaction.recipe(), 0, transaction.recipe().length);
      }
    }
    if (!key.isEmpty()) {
      byte[] signature = signature(key, to.toBytes());
      to.putSized(signature, 0, signature.length / 2);
    }
    byte[] bytes = to.toBytes();
    ByteBuffer.wrap(bytes).putShort(checksum(bytes));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] signature(String key, byte[] bytes) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
      return mac.doFinal(bytes);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("every Java runtime has HmacSHA256", missing);
    }
  }

  private static short checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 2, bytes.length - 2);
    return (short) crc.getValue();
  }

  /** Null when the word is no token. The signature is not checked. */
  static OutcomeToken parse(String word) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(word);
      if (bytes.length < 4
          || word.endsWith("=")
          || ByteBuffer.wrap(bytes).getShort() != checksum(bytes)) {
        return null;
      }
      ByteReader from = new ByteReader(bytes, 2, bytes.length);
      int kind = from.nextByte();
      boolean resp3 = (kind & 1) != 0;
      if (kind < 2) {
        int group = (int) from.nextVarint();
        int length = from.nextLength();
        ByteBuffer trace = ByteBuffer.wrap(bytes, from.skip(length), length);
        return new OfCommand(resp3, group, CommandTrace.read(trace));
      }
      long loop = from.nextVarint();
      long number = from.nextVarint();
      List<Integer> groups = new ArrayList<>();
      List<Long> known = new ArrayList<>();
      for (int left = from.nextLength(); left > 0; left--) {
        groups.add((int) from.nextVarint());
        known.add(from.nextVarint());
      }
      int length = from.nextLength();
      int at = from.skip(length);
      byte[] recipe = java.util.Arrays.copyOfRange(bytes, at, at + length);
      return groups.isEmpty() || Set.copyOf(groups).size() < groups.size()
          ? null
          : new OfTransaction(resp3, loop, number, groups, known, recipe);
    } catch (IllegalArgumentException | java.nio.BufferUnderflowException damaged) {
      return null;
    }
  }

  /**
   * For a command that waits in a group, or was to wait no longer.
   *
   * @param sent the token of the failed request for that; null if there is none
   * @param id under which it waits
   * @param ends whether it was to wait no longer
   */
  static OutcomeToken ofWaiting(
      OutcomeToken sent, int group, boolean resp3, long id, boolean ends) {
    CommandTrace trace =
        sent instanceof OfCommand asked ? asked.trace() : new CommandTrace(0, 0, 0, 0, id, ends);
    return new OfCommand(resp3, group, trace.waitsAs(id, ends));
  }

  /**
   * For a command that the router cancels and undoes. It names a batch that is never sent, so the
   * group reports that it was never executed.
   *
   * @param unusedSession an id under which no batch is sent
   */
  static OutcomeToken ofCancelled(int group, boolean resp3, long unusedSession) {
    return new OfCommand(
        resp3, group, new CommandTrace(unusedSession, 1, 0, Long.MAX_VALUE, 0, false));
  }
}
