package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Builds the replies to a client's commands from the groups' replies to the {@link Part}s. */
@NullMarked
public final class PartReplies {
  final List<Shared> commands = new ArrayList<>();

  /** The index in {@code commands} at which each transaction begins. */
  final List<Integer> transactions = new ArrayList<>();

  private final Collection<Part> parts;
  private int written;

  /** {@code parts} is a live view, because parts are added later. */
  PartReplies(Collection<Part> parts) {
    this.parts = parts;
  }

  void beginTransaction() {
    transactions.add(commands.size());
  }

  void add(CommandSpec spec, List<Part> of, int @Nullable [] partOfKey) {
    commands.add(new Shared(spec, of, partOfKey, List.of(), null));
  }

  /** Returns the commands of the transaction with this index. Indexes start at 0. */
  List<Shared> of(int transaction) {
    int next = transaction + 1;
    return commands.subList(
        transactions.get(transaction),
        next < transactions.size() ? transactions.get(next) : commands.size());
  }

  /** Whether the client's reply needs the groups' replies. */
  public boolean areAwaited() {
    return !commands.isEmpty();
  }

  /** The groups' replies to their shares of the only command, in the order of the shares. */
  public List<byte[]> ofOnlyCommand() {
    begin();
    return commands.getFirst().next().stream().map(ReplyRange::copy).toList();
  }

  /** Must be called before the first {@link Part#next}. */
  public void begin() {
    parts.forEach(Part::rewind);
  }

  /**
   * Writes the replies to the commands of the next transaction. All parts must have received their
   * groups' replies.
   */
  public void write(boolean inArray, @Nullable Randomness randomness, ReplyComposer to) {
    if (written == 0) {
      begin();
    }
    List<Shared> own = of(written++);
    if (inArray) {
      to.writer().array(own.size());
    }
    for (Shared each : own) {
      each.write(each.next(), randomness, to);
    }
  }

  /**
   * Writes the replies of a transaction that was executed on fetched values, with the result {@code
   * onValues}. For a command on all keys, that result is combined with the groups' replies for the
   * keys that were not fetched.
   */
  public void write(byte[] onValues, Randomness randomness, ReplyComposer to) {
    record Answered(Shared command, List<ReplyRange> replies) {}
    begin();
    Map<Integer, Answered> byPlace = new TreeMap<>();
    for (Shared each : commands) {
      List<ReplyRange> replies = each.next();
      if (each.ofAllKeys() != null && !replies.isEmpty()) {
        byPlace.put(each.ofAllKeys().place(), new Answered(each, replies));
      }
    }
    int at = ReplyScan.afterLine(onValues, 0);
    to.add(onValues, 0, at);
    for (int place = 0; at < onValues.length; place++) {
      int end = ReplyScan.after(onValues, at);
      Answered others = byPlace.get(place);
      if (others == null) {
        to.add(onValues, at, end - at);
      } else {
        if (!Objects.requireNonNull(others.command.ofAllKeys()).isScan()) {
          others.replies.add(new ReplyRange(onValues, at, end));
        }
        others.command.write(others.replies, randomness, to);
      }
      at = end;
    }
  }
}
