package io.pontoon.router.command.series;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.series.QueryPhase;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.command.series.LabelCall.Found;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One {@link QueryPhase} of a label query, in slices if it is long. All groups answer a slice for
 * the same range of keys, so slots may move between two slices.
 */
@NullMarked
final class LabelPhase {
  /**
   * The limit on a phase's results. The router holds both the groups' replies and their merged
   * copy.
   */
  private static final long BYTES_MAX = Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 8);

  /** The minimum overhead of one series in a reply. */
  private static final int ENTRY_BYTES = 18;

  private static final String TOO_LARGE =
      "ERR TSDB: the result is too large for the router's heap; use COUNT, AGGREGATION or narrower"
          + " filters";

  /** The most results of the previous phase that are sent to the groups as input for one slice. */
  private static final int SLICE_INPUTS = 4096;

  private final LabelCall.Groups groups;
  private final boolean inSlices;
  private final List<byte[]> words;
  private final QueryPhase phase;
  private final Consumer<byte[]> failed;
  private final Consumer<List<Found>> then;
  private final List<Found> found = new ArrayList<>();

  /** The results of the previous phase that no finished slice has processed yet, sorted by key. */
  private List<Found> inputs = List.of();

  private long bytes;

  /** {@code failed} receives an error reply; {@code then} receives the results, sorted by key. */
  LabelPhase(
      LabelCall.Groups groups,
      boolean inSlices,
      List<byte[]> words,
      QueryPhase phase,
      Consumer<byte[]> failed,
      Consumer<List<Found>> then) {
    this.groups = groups;
    this.inSlices = inSlices;
    this.words = words;
    this.phase = phase;
    this.failed = failed;
    this.then = then;
  }

  void start(List<Found> before) {
    inputs = before;
    ask("");
  }

  private void ask(String leastKey) {
    int count = inSlices ? Math.min(SLICE_INPUTS, inputs.size()) : inputs.size();
    ByteWriter input = new ByteWriter(0);
    for (Found each : inputs.subList(0, count)) {
      input.putText(each.key());
      input.putText(text(each.payload()));
    }
    String lastKey = count < inputs.size() ? inputs.get(count - 1).key() : null;
    List<byte[]> all = new ArrayList<>(words);
    String word = inSlices ? phase.name() + QueryPhase.SLICE + leastKey : phase.name();
    Collections.addAll(all, ByteStrings.bytes(word), input.toBytes());
    groups.ask(Args.of(all), replies -> merge(replies, lastKey));
  }

  /**
   * Merges the groups' replies to one slice. If the slice's request carried only some of the
   * remaining inputs, {@code lastInput} is the key of the last input sent. Otherwise it is null.
   */
  private void merge(byte[][] replies, @Nullable String lastInput) {
    if (ReplyScan.isError(replies[0], 0)) {
      failed.accept(replies[0]);
      return;
    }
    String end = lastInput;
    List<Found> slice = new ArrayList<>();
    for (byte[] reply : replies) {
      List<ByteBuffer> strings = ReplyScan.strings(reply, 0);
      for (int i = 0; i + 2 < strings.size(); i += 3) {
        slice.add(new Found(text(strings.get(i)), text(strings.get(i + 1)), strings.get(i + 2)));
      }
      String stoppedAt = strings.size() % 3 == 0 ? null : text(strings.getLast());
      end = end == null || (stoppedAt != null && stoppedAt.compareTo(end) < 0) ? stoppedAt : end;
    }
    keep(slice, end);
    if (bytes > BYTES_MAX) {
      failed.accept(Failure.of(TOO_LARGE).reply());
    } else if (end == null) {
      then.accept(found);
    } else {
      int covered = 0;
      while (covered < inputs.size() && inputs.get(covered).key().compareTo(end) <= 0) {
        covered++;
      }
      inputs = inputs.subList(covered, inputs.size());
      ask(end + '\0');
    }
  }

  /**
   * Keeps a slice's results up to and including the key {@code end}, or all of them if it is null.
   * The results of a partial slice are copied, so that the groups' replies can be freed.
   */
  private void keep(List<Found> slice, @Nullable String end) {
    slice.sort(Comparator.comparing(Found::key));
    for (Found each : slice) {
      if (end != null && each.key().compareTo(end) > 0) {
        return;
      }
      if (!found.isEmpty() && found.getLast().key().equals(each.key())) {
        continue; // The series' slot has moved between the replies of its two groups.
      }
      ByteBuffer payload = each.payload();
      bytes += ENTRY_BYTES + each.key().length() + each.text().length() + payload.remaining();
      found.add(
          end == null
              ? each
              : new Found(
                  each.key(),
                  each.text(),
                  ByteBuffer.allocate(payload.remaining()).put(payload).flip()));
    }
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
  }
}
