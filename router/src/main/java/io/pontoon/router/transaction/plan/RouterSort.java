package io.pontoon.router.transaction.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.SortElement;
import io.pontoon.common.command.SortPattern;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes a SORT with patterns whose values are too large to fetch. It reads the elements, and of
 * each other key only the string or field that a pattern names.
 */
@NullMarked
final class RouterSort {
  /** The heap for an element or value beside its bytes, about. */
  private static final int OVERHEAD = 80;

  private static final int READS_AT_ONCE = 2048;

  private final Planner planner;
  private final CommandTable table;
  private final int flags;
  private final Args args;
  private final int destination;
  private final Consumer<byte[]> then;

  /** The arguments of a SORT_RO that has neither patterns nor a destination. */
  private final List<byte[]> plain = new ArrayList<>();

  private final List<SortPattern> gets = new ArrayList<>();
  private @Nullable SortPattern by;
  private boolean keepsOrder;
  private boolean isAlpha;
  private boolean isDescending;

  /** The index of the last LIMIT's offset; 0 without one. */
  private int limit;

  /** The heap that the run holds, including the values that are kept so far. */
  private long held;

  RouterSort(
      Planner planner,
      CommandTable table,
      CommandSpec spec,
      int flags,
      Args args,
      Consumer<byte[]> then) {
    this.planner = planner;
    this.table = table;
    this.flags = flags;
    this.args = args.copy();
    this.destination = spec.isWrite() ? SortSyntax.destination(args) : -1;
    this.then = then;
    this.held = planner.heldBytes();
  }

  void run() {
    SortPattern weights = readOptions() && !keepsOrder ? by : null;
    if (weights != null) {
      addPlain("BY", "nosort", "ASC", "LIMIT", "0", "-1");
    }
    planner.call(
        table.find("sort_ro"),
        flags,
        Args.of(plain),
        true,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            then.accept(reply);
          } else if (weights == null) {
            readResult(elementsOf(reply));
          } else if (isAlpha) {
            // Ties keep a set's own order, which a planned SORT does not return.
            planner.call(
                table.find("smembers"),
                flags,
                Args.of(List.of(args.bytes(0))),
                true,
                members -> weigh(ReplyScan.isError(members, 0) ? reply : members, weights));
          } else {
            weigh(reply, weights);
          }
        });
  }

  /** Returns false after a wrong option, whose error the group then returns. */
  private boolean readOptions() {
    plain.add(args.bytes(0));
    for (int i = 1; i < args.count(); i++) {
      boolean hasValue = i + 1 < args.count();
      if (args.is(i, "BY") && hasValue) {
        by = new SortPattern(args, ++i);
        if (!by.hasStar()) {
          keepsOrder = true;
          addPlain("BY", "nosort");
        }
      } else if (args.is(i, "GET") && hasValue) {
        gets.add(new SortPattern(args, ++i));
      } else if (args.is(i, "STORE") && hasValue && destination >= 0) {
        i++;
      } else if (args.is(i, "LIMIT") && i + 2 < args.count()) {
        limit = i + 1;
        plain.addAll(List.of(args.bytes(i), args.bytes(i + 1), args.bytes(i + 2)));
        i += 2;
      } else {
        plain.add(args.bytes(i));
        if (args.is(i, "ALPHA")) {
          isAlpha = true;
        } else if (args.is(i, "ASC") || args.is(i, "DESC")) {
          isDescending = args.is(i, "DESC");
        } else {
          return false;
        }
      }
    }
    return true;
  }

  private void addPlain(String... words) {
    Arrays.stream(words).forEach(word -> plain.add(word.getBytes(US_ASCII)));
  }

  private List<byte[]> elementsOf(byte[] reply) {
    int[] offsets = ReplyScan.elements(reply, 0);
    held += (long) OVERHEAD * offsets.length + reply.length;
    return Arrays.stream(offsets).mapToObj(at -> ReplyScan.content(reply, at)).toList();
  }

  private void weigh(byte[] reply, SortPattern weights) {
    List<byte[]> elements = elementsOf(reply);
    lookUp(elements, List.of(weights), texts -> sort(elements, texts));
  }

  private void sort(List<byte[]> values, List<byte @Nullable []> texts) {
    List<SortElement> elements = new ArrayList<>(values.size());
    for (int i = 0; i < values.size(); i++) {
      elements.add(SortElement.of(values.get(i), texts.get(i), isAlpha));
    }
    if (!elements.stream().allMatch(each -> each.hasWeight(destination >= 0))) {
      then.accept(("-" + SortElement.NOT_A_NUMBER + "\r\n").getBytes(US_ASCII));
      return;
    }
    elements.sort(SortElement.order(isAlpha, isDescending));
    long offset = limit == 0 ? 0 : Long.parseLong(args.text(limit));
    long count = limit == 0 ? -1 : Long.parseLong(args.text(limit + 1));
    readResult(
        elements.stream()
            .skip(Math.max(0, offset))
            .limit(count < 0 ? Long.MAX_VALUE : count)
            .map(SortElement::value)
            .toList());
  }

  private void readResult(List<byte[]> elements) {
    if (gets.isEmpty()) {
      finish(new ArrayList<>(elements));
    } else {
      lookUp(elements, gets, this::finish);
    }
  }

  private void finish(List<byte @Nullable []> values) {
    long bytes =
        values.stream().mapToLong(each -> OVERHEAD + (each == null ? 0L : each.length)).sum();
    if (!mayHold(2 * bytes)) {
      return;
    }
    if (destination >= 0) {
      List<byte[]> words = new ArrayList<>(List.of(args.bytes(destination)));
      values.forEach(each -> words.add(each == null ? new byte[0] : each));
      planner.call(table.internal("sort_store"), flags, Args.of(words), true, then);
      return;
    }
    RespWriter reply = new RespWriter(64).protocol((flags & CommandCodec.RESP3) != 0);
    reply.array(values.size());
    for (byte[] value : values) {
      if (value == null) {
        reply.nil();
      } else {
        reply.bulk(value);
      }
    }
    then.accept(reply.toBytes());
  }

  /** Returns false, and ends the run with an error, if there is no room for so many more bytes. */
  private boolean mayHold(long bytes) {
    if (bytes > UploadHeader.COMMAND_MAX) {
      planner.cancel(UploadHeader.TOO_LARGE);
      return false;
    }
    return planner.holdOnly(held + bytes);
  }

  /** {@code found} takes the value of each pattern for each element; null where there is none. */
  private void lookUp(
      List<byte[]> elements, List<SortPattern> patterns, Consumer<List<byte @Nullable []>> found) {
    if (!mayHold((long) OVERHEAD * elements.size() * patterns.size())) {
      return;
    }
    Map<ByteBuffer, Integer> places = new HashMap<>();
    List<byte[]> distinct = new ArrayList<>();
    for (byte[] element : elements) {
      if (places.putIfAbsent(ByteBuffer.wrap(element), distinct.size()) == null) {
        distinct.add(element);
      }
    }
    Consumer<List<byte @Nullable []>> repeat =
        values -> {
          List<byte @Nullable []> all = new ArrayList<>();
          for (byte[] element : elements) {
            int at = Objects.requireNonNull(places.get(ByteBuffer.wrap(element))) * patterns.size();
            all.addAll(values.subList(at, at + patterns.size()));
          }
          found.accept(all);
        };
    new Lookups(distinct, patterns, repeat).proceed();
  }

  /** Reads the values for distinct elements, because a prefetch answers a repeated read once. */
  private final class Lookups {
    private final List<byte[]> elements;
    private final List<SortPattern> patterns;
    private final Consumer<List<byte @Nullable []>> found;
    private final List<byte @Nullable []> values = new ArrayList<>();

    /** The number of values for which a prefetch has been sent. */
    private int prefetched;

    /** Whether {@link #proceed} is on the stack, so that an immediate reply need not call it. */
    private boolean proceeds;

    Lookups(
        List<byte[]> elements,
        List<SortPattern> patterns,
        Consumer<List<byte @Nullable []>> found) {
      this.elements = elements;
      this.patterns = patterns;
      this.found = found;
    }

    private int total() {
      return elements.size() * patterns.size();
    }

    private byte[] element(int place) {
      return elements.get(place / patterns.size());
    }

    private SortPattern pattern(int place) {
      return patterns.get(place % patterns.size());
    }

    private CommandSpec row(int place) {
      return table.find(pattern(place).field() == null ? "get" : "hget");
    }

    private Args read(int place) {
      byte[] key = pattern(place).key(element(place));
      byte[] field = pattern(place).field();
      return Args.of(field == null ? List.of(key) : List.of(key, field));
    }

    void proceed() {
      while (!planner.isOver() && planner.holdOnly(held)) {
        int place = values.size();
        if (place == total()) {
          found.accept(values);
          return;
        } else if (place == prefetched) {
          prefetch();
          return;
        } else if (!pattern(place).hasStar()) {
          add(pattern(place).isElement() ? element(place) : null);
          continue;
        }
        proceeds = true;
        planner.call(row(place), flags, read(place), true, this::replied);
        proceeds = false;
        if (values.size() == place) {
          prefetched = Math.min(prefetched, place + 1); // A group has left out later replies too.
          return;
        }
      }
    }

    private void prefetch() {
      Prefetch prefetch = planner.prefetch();
      int end = Math.min(total(), prefetched + READS_AT_ONCE);
      for (; prefetched < end && !prefetch.isFull(); prefetched++) {
        if (pattern(prefetched).hasStar()) {
          prefetch.add(row(prefetched), flags, read(prefetched), true);
        }
      }
      prefetch.send(() -> planner.pause(this::proceed));
    }

    /** A key of another type counts as missing, so its error is no error of the SORT. */
    private void replied(byte[] reply) {
      boolean isValue = reply[0] == '$' && !ReplyScan.isNil(reply, 0);
      if (ReplyScan.isError(reply, 0) && !Failure.ofReply(reply, 0).is(Failure.Kind.WRONGTYPE)) {
        then.accept(reply);
        return;
      }
      add(isValue ? ReplyScan.content(reply, 0) : null);
      if (!proceeds) {
        proceed();
      }
    }

    private void add(byte @Nullable [] value) {
      values.add(value);
      held += OVERHEAD + (value == null ? 0L : value.length);
    }
  }
}
