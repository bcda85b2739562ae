package io.pontoon.router.scatter;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Encodes how the reply to a transaction is built from the replies of its parts, for a client that
 * asks for the outcome later. A recipe is empty if there is no short description.
 */
@NullMarked
public final class ReplyRecipe {
  /**
   * The values of a recipe's first byte, which tells whether the reply is a single reply, an array
   * of replies, or already known.
   */
  private static final int ALONE = 0;

  private static final int IN_ARRAY = 1;
  private static final int KNOWN = 2;

  private static final int BYTES_MAX = 300;

  private ReplyRecipe() {}

  /** The recipe of a reply that is known already. */
  public static byte[] known(byte[] reply) {
    if (reply.length > BYTES_MAX) {
      return new byte[0];
    }
    ByteWriter to = new ByteWriter(64);
    to.putByte(KNOWN);
    to.putSized(reply, 0, reply.length);
    return to.toBytes();
  }

  /**
   * Returns the recipe for the transaction with the index {@code transaction}, counted from 0.
   * {@code reply} is its reply if that is already known, and otherwise null.
   */
  public static byte[] of(
      TransactionParts parts, int transaction, boolean inArray, byte @Nullable [] reply) {
    if (!parts.ofAllKeys.isEmpty()) {
      return new byte[0];
    }
    if (reply != null) {
      return known(reply);
    }
    ByteWriter to = new ByteWriter(64);
    to.putByte(inArray ? IN_ARRAY : ALONE);
    List<Part> all = List.copyOf(parts.parts());
    PartReplies replies = parts.replies();
    int[] before = new int[all.size()];
    for (Shared each : replies.commands.subList(0, replies.transactions.get(transaction))) {
      each.of().forEach(part -> before[all.indexOf(part)]++);
    }
    Arrays.stream(before).forEach(to::putVarint);
    to.putVarint(replies.of(transaction).size());
    for (Shared each : replies.of(transaction)) {
      if (!each.streams().isEmpty() || to.length() > BYTES_MAX) {
        return new byte[0];
      }
      to.putVarint(each.spec().id());
      to.putVarint(each.of().size());
      each.of().forEach(part -> to.putVarint(all.indexOf(part)));
      int[] order = Objects.requireNonNullElse(each.partOfKey(), new int[0]);
      to.putVarint(order.length);
      Arrays.stream(order).forEach(to::putVarint);
    }
    return to.length() > BYTES_MAX ? new byte[0] : to.toBytes();
  }

  /** Writes the reply that a recipe describes; false when it is empty. */
  public static boolean compose(
      byte[] recipe, List<byte[]> replies, CommandTable table, RespWriter to) {
    if (recipe.length == 0) {
      return false;
    }
    ByteReader from = new ByteReader(recipe, 0, recipe.length);
    int kind = from.nextByte();
    if (kind == KNOWN) {
      int length = from.nextLength();
      to.raw(recipe, from.skip(length), length);
      return true;
    }
    List<Part> all = new ArrayList<>();
    for (byte[] reply : replies) {
      Part part = new Part(all.size());
      part.replies = reply;
      part.rewind();
      for (long before = from.nextVarint(); before > 0; before--) {
        part.next();
      }
      all.add(part);
    }
    List<Shared> commands = new ArrayList<>();
    for (long left = from.nextVarint(); left > 0; left--) {
      CommandSpec spec = table.byId((int) from.nextVarint());
      List<Part> of = new ArrayList<>();
      for (long i = from.nextVarint(); i > 0; i--) {
        of.add(all.get((int) from.nextVarint()));
      }
      int[] order = new int[(int) from.nextVarint()];
      Arrays.setAll(order, i -> (int) from.nextVarint());
      commands.add(new Shared(spec, of, order.length == 0 ? null : order, List.of(), null));
    }
    if (kind == IN_ARRAY) {
      to.array(commands.size());
    }
    ReplyComposer composer = new ReplyComposer(new RespWriter(64).protocol(to.resp3()));
    commands.forEach(each -> each.write(each.next(), null, composer));
    to.raw(composer.toBytes());
    return true;
  }
}
