package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.LongMerge;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * One attempt of a {@link LongMerge}. While the groups hold the keys, each round exports a slice of
 * the sources, and the destination's group folds the slice before it into the result. So no lane
 * works for a long time, and the router has one slice at a time.
 */
@NullMarked
final class MergePlan implements Transfer {
  /** The work in one slice, about ten milliseconds of a lane. */
  private static final long SLICE_STEPS = 8_000_000;

  private static final int SLICE_SOURCES_MAX = 2048;

  /**
   * The limit on the total size of the sketch states that the groups export in one round. All of
   * them must fit in one transaction part.
   */
  private static final long STATES_BYTES_MAX = 8 << 20;

  private final TransferRows rows;
  private final CommandSpec spec;
  private final Args command;
  private final LongMerge merge;
  private final TransactionParts parts;
  private final Runnable onTooLarge;
  private final byte[] destination;
  private final Part home;

  /** The number of sources in a slice; 0 until they have been inspected. */
  private int sliceSources;

  /** The start and end of the range of source keys that the groups are currently exporting. */
  private int from;

  private int to;

  /**
   * {@code onTooLarge} runs if the data is too large to merge in slices. The next attempt must then
   * use another kind of {@link Transfer}.
   */
  MergePlan(
      TransferRows rows,
      CommandSpec spec,
      Args command,
      LongMerge merge,
      TransactionParts parts,
      Runnable onTooLarge) {
    this.rows = rows;
    this.spec = spec;
    this.command = command;
    this.merge = merge;
    this.parts = parts;
    this.onTooLarge = onTooLarge;
    destination = command.bytes(0);
    home = parts.partOf(destination);
  }

  /** Sends the first round, which names all keys and so locks them. */
  @Override
  public void ask() {
    parts.clearCommands();
    parts.add(rows.table().find("exists"), Args.of(List.of(destination)), home);
    byPart(0, merge.sources()).forEach((part, pairs) -> read(LongMerge.Step.INSPECT, pairs, part));
  }

  @Override
  public Step next() {
    parts.replies().begin();
    return sliceSources == 0 ? begin() : proceed();
  }

  @Override
  public boolean isStreaming() {
    return sliceSources > 0;
  }

  private Step begin() {
    home.next();
    long[] most = new long[3];
    for (Part part : byPart(0, merge.sources()).keySet()) {
      byte[] reply = part.next();
      int at = ReplyScan.afterLine(reply, 0);
      for (int i = 0; i < most.length; i++, at = ReplyScan.after(reply, at)) {
        most[i] = Math.max(most[i], ReplyScan.number(reply, at));
      }
    }
    sliceSources = Math.clamp(SLICE_STEPS / Math.max(1, most[0]), 1, SLICE_SOURCES_MAX);
    boolean isTooLarge = most[1] * (parts.parts().size() + 1) > STATES_BYTES_MAX;
    parts.clearCommands();
    if (parts.parts().stream().allMatch(home::equals)
        && (isTooLarge || sliceSources >= merge.sources())) {
      parts.only(spec, command, home);
      return new Decided(null);
    } else if (isTooLarge) {
      onTooLarge.run();
      return new NeedsKeys();
    }
    List<byte[]> options = new ArrayList<>();
    LongStream.of(merge.compression(), most[2], merge.overrides() ? 1 : 0)
        .forEach(option -> Collections.addAll(options, destination, bytes(option)));
    read(LongMerge.Step.BEGIN, options, home);
    return export();
  }

  private Step export() {
    from = to;
    to = Math.min(merge.sources(), from + sliceSources);
    Map<Part, List<byte[]>> foreign = byPart(from, to);
    foreign.remove(home);
    foreign.forEach((part, pairs) -> read(LongMerge.Step.EXPORT, pairs, part));
    return new AskAgain();
  }

  private Step proceed() {
    byte[] state = ReplyScan.content(home.next(), 0);
    if (from == to) {
      parts.clearCommands();
      parts.only(
          rows.mergeStore(), Args.of(List.of(destination, bytes(spec.group()), state)), home);
      return new Decided(null);
    }
    List<byte[]> pairs = new ArrayList<>(List.of(destination, state));
    Map<Part, Iterator<ByteBuffer>> exported = new HashMap<>();
    for (int source = from; source < to; source++) {
      Part part = parts.partOf(key(source));
      if (part.equals(home)) {
        Collections.addAll(pairs, key(source), word(source));
        continue;
      }
      ByteBuffer its =
          exported.computeIfAbsent(part, _ -> ReplyScan.strings(part.next(), 0).iterator()).next();
      if (its.hasRemaining()) {
        byte[] copy = new byte[its.remaining()];
        its.get(copy);
        Collections.addAll(pairs, destination, copy);
      }
    }
    parts.clearCommands();
    read(LongMerge.Step.FOLD, pairs, home);
    return export();
  }

  /**
   * Returns each source key from {@code first} to {@code end}, exclusive, followed by its argument
   * for the merge, grouped by transaction part.
   */
  private Map<Part, List<byte[]>> byPart(int first, int end) {
    Map<Part, List<byte[]>> pairs = new LinkedHashMap<>();
    for (int source = first; source < end; source++) {
      byte[] key = key(source);
      Collections.addAll(
          pairs.computeIfAbsent(parts.partOf(key), _ -> new ArrayList<>()), key, word(source));
    }
    return pairs;
  }

  private void read(LongMerge.Step step, List<byte[]> pairs, Part part) {
    pairs.addAll(0, List.of(bytes(spec.group()), bytes(step)));
    parts.add(rows.mergeRead(), Args.of(pairs), part);
  }

  private byte[] key(int source) {
    return command.bytes(LongMerge.FIRST_SOURCE + source);
  }

  private byte[] word(int source) {
    return merge.hasWeights()
        ? command.bytes(LongMerge.FIRST_SOURCE + merge.sources() + 1 + source)
        : bytes(Math.max(1, merge.compression()));
  }

  private static byte[] bytes(Object word) {
    return word.toString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
