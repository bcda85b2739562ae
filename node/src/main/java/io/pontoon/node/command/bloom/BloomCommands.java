package io.pontoon.node.command.bloom;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.BLOOM;

import io.pontoon.common.rdb.BloomLayout;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.bloom.BloomFilter.Added;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The BF commands that create, fill, test and describe a filter. */
@NullMarked
final class BloomCommands {
  static final String NOT_FOUND = "ERR not found";

  /**
   * A command may examine only a limited number of elements, and this many bit probes count as one
   * element. The limit is checked for the worst case, but most lookups in a layer end after two
   * probes. So the ratio is generous.
   */
  private static final int PROBES_PER_ELEMENT = 8;

  /** The longest reply for one item, as in {@code :1\r\n}. */
  private static final int ITEM_REPLY_BYTES = 4;

  /** The longest line of BF.DEBUG. */
  private static final int DEBUG_LINE_BYTES = 160;

  // The sizes of Redis's structures, which BF.INFO adds to the size of the bits.
  private static final int CHAIN_BYTES = 32;
  private static final int LAYER_BYTES = 64;

  /** The fields of BF.INFO. */
  private enum Field {
    CAPACITY("Capacity"),
    SIZE("Size"),
    FILTERS("Number of filters"),
    ITEMS("Number of items inserted"),
    EXPANSION("Expansion rate");

    private final String title;

    Field(String title) {
      this.title = title;
    }
  }

  private BloomCommands() {}

  static void bind(Binder binder) {
    binder.bind("bf.reserve", BloomCommands::reserve);
    binder.bind("bf.add", x -> add(x, new BloomOptions(x), false));
    binder.bind("bf.madd", x -> add(x, new BloomOptions(x), true));
    binder.bind("bf.insert", BloomCommands::insert);
    binder.bind("bf.exists", x -> exists(x, false));
    binder.bind("bf.mexists", x -> exists(x, true));
    binder.bind("bf.card", BloomCommands::card);
    binder.bind("bf.info", BloomCommands::info);
    binder.bind("bf.debug", BloomCommands::debug);
  }

  private static void reserve(Execution x) {
    BloomOptions options = new BloomOptions(x);
    long entry = options.readReserve() ? x.find(0, BLOOM) : WRONG_TYPE;
    if (entry == ABSENT) {
      BloomLayout layout = options.layout();
      if (layout != null) {
        BloomFilter.create(x, layout);
        x.changes.changed(0);
        x.reply.ok();
      }
    } else if (entry != WRONG_TYPE) {
      x.reply.error("ERR item exists");
    }
  }

  private static void insert(Execution x) {
    BloomOptions options = new BloomOptions(x);
    if (options.readInsert()) {
      add(x, options, true);
    }
  }

  /**
   * As in Redis, an item that does not fit ends the array with an error; earlier items stay added.
   */
  private static void add(Execution x, BloomOptions options, boolean asArray) {
    int count = x.args.count() - options.firstItem();
    BloomFilter filter = openForAdding(x, options, count);
    if (filter == null) {
      return;
    }
    filter.expect(x, count);
    long itemsBefore = filter.layout().items();
    int start = x.reply.length();
    int done = 0;
    for (boolean hasRoom = true; hasRoom && done < count; done++) {
      hasRoom = reply(x, filter.add(x.args, options.firstItem() + done, x.limits.stringMax()));
    }
    if (asArray) {
      int end = x.reply.length();
      x.reply.array(done);
      x.reply.bringForward(end, start);
    }
    if (filter.layout().items() > itemsBefore) {
      filter.save(x);
      x.changes.changed(0);
    }
  }

  /**
   * Finds or creates the filter. Returns null after writing an error reply, in which case nothing
   * has changed.
   */
  private static @Nullable BloomFilter openForAdding(Execution x, BloomOptions options, int count) {
    long entry = x.use(0, BLOOM);
    if (entry == WRONG_TYPE) {
      return null;
    }
    BloomFilter filter = entry == ABSENT ? null : new BloomFilter(x.keyspace, entry);
    BloomLayout layout = filter == null ? options.layout() : filter.layout();
    if (layout == null || !mayProbe(x, count, layout.hashesAfter(count))) {
      return null;
    }
    // Each probe may create a page.
    x.announcePass(
        Math.min(layout.bytes(), (long) count * layout.hashes() * BloomFilter.PAGE_BYTES));
    return filter == null ? BloomFilter.create(x, layout) : filter;
  }

  /**
   * Checks the worst-case work and reply size against their limits before any probe, so that a
   * refused command has changed nothing.
   */
  private static boolean mayProbe(Execution x, int items, int hashes) {
    return x.mayLookAt((long) items * hashes / PROBES_PER_ELEMENT)
        && x.result.fits((long) items * ITEM_REPLY_BYTES);
  }

  /** Writes the reply for one added item. Returns false if that reply is an error. */
  private static boolean reply(Execution x, Added added) {
    switch (added) {
      case NEW, PRESENT -> x.reply.bool(added == Added.NEW);
      case FULL -> x.reply.error("ERR non scaling filter is full");
      case TOO_LARGE ->
          x.reply.error(
              "ERR filter is full: it cannot grow beyond "
                  + x.limits.stringMax()
                  + " bytes; use another key");
      case TOO_DEEP ->
          x.reply.error(
              "ERR filter is full: it has too many sub-filters; use another key with a larger"
                  + " capacity or EXPANSION");
    }
    return added == Added.NEW || added == Added.PRESENT;
  }

  /** Tests items. As in Redis, a key of another type counts as missing. */
  private static void exists(Execution x, boolean asArray) {
    long entry = x.use(0);
    boolean isFilter = entry != ABSENT && x.keyspace.type(entry) == BLOOM;
    BloomFilter filter = isFilter ? new BloomFilter(x.keyspace, entry) : null;
    int count = x.args.count() - 1;
    if (!mayProbe(x, count, filter == null ? 0 : filter.layout().hashes())) {
      return;
    }
    if (filter != null) {
      filter.expect(x, count);
    }
    if (asArray) {
      x.reply.array(count);
    }
    for (int item = 1; item <= count; item++) {
      x.reply.bool(filter != null && filter.contains(x.args, item));
    }
  }

  private static void card(Execution x) {
    long entry = x.use(0, BLOOM);
    if (entry != WRONG_TYPE) {
      x.reply.integer(entry == ABSENT ? 0 : new BloomFilter(x.keyspace, entry).layout().items());
    }
  }

  /**
   * The filter of the key in argument 0, which must exist. Returns null after writing an error
   * reply.
   */
  static @Nullable BloomFilter existing(Execution x) {
    long entry = x.use(0, BLOOM);
    if (entry == ABSENT) {
      x.reply.error(NOT_FOUND);
    }
    return entry == ABSENT || entry == WRONG_TYPE ? null : new BloomFilter(x.keyspace, entry);
  }

  private static void info(Execution x) {
    if (x.args.count() > 2) {
      x.reply.error(BloomOptions.arityError(x));
      return;
    }
    BloomFilter filter = existing(x);
    if (filter == null) {
      return;
    }
    List<Field> fields =
        List.of(Field.values()).stream()
            .filter(field -> x.args.count() == 1 || x.args.is(1, field.name()))
            .toList();
    if (fields.isEmpty()) {
      x.reply.error("Invalid information value");
    } else if (fields.size() == 1 && !x.reply.resp3()) {
      x.reply.array(1);
      writeField(x, fields.getFirst(), filter.layout());
    } else {
      x.reply.map(fields.size());
      for (Field field : fields) {
        x.reply.simple(field.title);
        writeField(x, field, filter.layout());
      }
    }
  }

  private static void debug(Execution x) {
    BloomFilter filter = existing(x);
    if (filter == null || !x.result.fits((long) filter.layout().layers() * DEBUG_LINE_BYTES)) {
      return;
    }
    BloomLayout layout = filter.layout();
    x.spend((long) layout.layers() * DEBUG_LINE_BYTES * Work.STEPS_OF_VISIT);
    x.reply.array(1 + layout.layers());
    x.reply.bulk("size:" + layout.items());
    for (int layer = 0; layer < layout.layers(); layer++) {
      x.reply.bulk(
          String.format(
              Locale.ROOT,
              "bytes:%d bits:%d hashes:%d hashwidth:64 capacity:%d size:%d ratio:%s",
              layout.bytes(layer),
              layout.bits(layer),
              layout.hashes(layer),
              layout.capacity(layer),
              layout.items(layer),
              rateText(layout.errorRate(layer))));
    }
  }

  /** Formats a number between 0 and 1 like C's {@code %g}. */
  private static String rateText(double rate) {
    BigDecimal rounded =
        new BigDecimal(rate).round(new MathContext(6, RoundingMode.HALF_EVEN)).stripTrailingZeros();
    int exponent = rounded.scale() - rounded.precision() + 1;
    if (exponent <= 4) {
      return rounded.toPlainString();
    }
    return rounded.movePointRight(exponent) + (exponent < 10 ? "e-0" : "e-") + exponent;
  }

  private static void writeField(Execution x, Field field, BloomLayout layout) {
    if (field == Field.EXPANSION && !layout.scales()) {
      x.reply.nil();
      return;
    }
    x.reply.integer(
        switch (field) {
          case CAPACITY -> layout.capacity();
          case SIZE -> CHAIN_BYTES + (long) LAYER_BYTES * layout.layers() + layout.bytes();
          case FILTERS -> layout.layers();
          case ITEMS -> layout.items();
          case EXPANSION -> layout.expansion();
        });
  }
}
