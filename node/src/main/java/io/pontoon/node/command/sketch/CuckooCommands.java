package io.pontoon.node.command.sketch;

import static io.pontoon.node.command.sketch.SketchKind.CUCKOO;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The CF commands. The defaults of a new filter are the {@code cf-} options of CONFIG. */
@NullMarked
final class CuckooCommands {
  private static final long CAPACITY_MAX = 1 << 30;
  private static final int CHUNK_BYTES = 4 << 20;
  private static final String EXISTS = "ERR item exists";
  private static final String UNKNOWN = "Unknown argument received";
  private static final String BAD_POSITION = "Invalid position";

  /** The longest reply for one item, as in {@code :-1\r\n}. */
  private static final int ITEM_REPLY_BYTES = 5;

  // The sizes of Redis's structures, which CF.INFO adds to the size of the fingerprints.
  private static final int FILTER_BYTES = 40;
  private static final int LAYER_BYTES = 16;

  private CuckooCommands() {}

  static void bind(Binder binder) {
    Checks.bind(binder, "cf.reserve", CuckooCommands::reserve);
    Checks.bind(binder, "cf.add", x -> add(x, false));
    Checks.bind(binder, "cf.addnx", x -> add(x, true));
    Checks.bind(binder, "cf.insert", x -> insert(x, false));
    Checks.bind(binder, "cf.insertnx", x -> insert(x, true));
    Checks.bind(binder, "cf.exists", x -> exists(x, false));
    Checks.bind(binder, "cf.mexists", x -> exists(x, true));
    Checks.bind(binder, "cf.count", CuckooCommands::count);
    Checks.bind(binder, "cf.del", CuckooCommands::delete);
    Checks.bind(binder, "cf.compact", CuckooCommands::compact);
    Checks.bind(binder, "cf.info", CuckooCommands::info);
    Checks.bind(binder, "cf.debug", CuckooCommands::debug);
    Checks.bind(binder, "cf.scandump", CuckooCommands::scanDump);
    Checks.bind(binder, "cf.loadchunk", CuckooCommands::loadChunk);
  }

  private static void reserve(Execution x) {
    Rejection.unlessArity(x, x.args.count() % 2 == 0);
    CuckooHeader header = newHeader(x, Checks.integer(x, 1, "Bad capacity"), x.args.count());
    Rejection.unless(CUCKOO.find(x, 0) == null, EXISTS);
    CuckooFilter.create(x, header);
    SketchReplies.changed(x);
  }

  /** The header of a new filter, with the options of CF.RESERVE before argument {@code end}. */
  private static CuckooHeader newHeader(Execution x, long capacity, int end) {
    long kicks = setting(x, "cf-max-iterations");
    long bucketSize = setting(x, "cf-bucket-size");
    long expansion = setting(x, "cf-expansion-factor");
    // Redis ignores unknown options, and takes the first of repeated ones.
    for (int i = end - 2; i >= 2; i -= 2) {
      kicks = option(x, i, "MAXITERATIONS", 1, CuckooHeader.KICKS_MAX, kicks);
      bucketSize = option(x, i, "BUCKETSIZE", 1, CuckooHeader.BUCKET_SIZE_MAX, bucketSize);
      expansion = option(x, i, "EXPANSION", 0, CuckooHeader.EXPANSION_MAX, expansion);
    }
    Rejection.unless(
        capacity >= 2 * bucketSize && capacity <= CAPACITY_MAX,
        "Capacity must be in the range [2 * BUCKETSIZE, " + CAPACITY_MAX + "]");
    return new CuckooHeader(
        0, roundUp(capacity / bucketSize), 0, 1, bucketSize, kicks, roundUp(expansion));
  }

  private static long setting(Execution x, String name) {
    return x.settings().current().number(name);
  }

  private static long option(Execution x, int i, String name, int least, int most, long otherwise) {
    if (!x.args.is(i, name)) {
      return otherwise;
    }
    long number = Checks.integer(x, i + 1, "Couldn't parse " + name);
    Rejection.unless(
        number >= least && number <= most,
        name + ": value must be in the range [" + least + ", " + most + "]");
    return number;
  }

  /** Rounds up to a power of two, but returns 0 for 0. */
  private static long roundUp(long number) {
    return number == 0 ? 0 : Long.highestOneBit(2 * number - 1);
  }

  /** Creates the filter if it is missing; a capacity of 0 selects the default capacity. */
  private static SketchValue openForAdding(
      Execution x, @Nullable SketchValue found, long capacity, int items) {
    CuckooHeader header =
        found != null
            ? CuckooFilter.header(found)
            : newHeader(x, capacity > 0 ? capacity : setting(x, "cf-initial-size"), 0);
    Rejection.unless(
        header.layers() < x.settings().cuckooLayersMax(), "Maximum expansions reached");
    checkLookUps(x, header, items);
    return found != null ? found : CuckooFilter.create(x, header);
  }

  private static void checkLookUps(Execution x, CuckooHeader header, int items) {
    Checks.affordable(
        x, items * CuckooFilter.stepsOfLookUp(header), (long) items * ITEM_REPLY_BYTES);
  }

  /**
   * The steps of work that the command may still use. The cost of displacing fingerprints, growing
   * and compacting is not known in advance, so these operations are limited by this budget.
   */
  private static long stepsLeft(Execution x) {
    return Work.of(0, x.limits.elementsMax() - x.lookedAt());
  }

  /**
   * Ends a write: charges the command for the steps that it has used, given those that are left,
   * and saves the filter if it has changed.
   */
  private static void finish(Execution x, SketchValue value, long stepsLeft, boolean hasChanged) {
    x.lookedAt(Math.max(x.lookedAt(), x.limits.elementsMax() - stepsLeft / Work.STEPS_OF_ELEMENT));
    if (hasChanged) {
      value.save();
      x.changes.changed(0);
    }
  }

  private static void add(Execution x, boolean ifNew) {
    long budget = stepsLeft(x);
    SketchValue value = openForAdding(x, CUCKOO.find(x, 0), 0, 1);
    CuckooFilter filter = new CuckooFilter(value);
    int outcome = addItem(x, filter, 1, ifNew);
    finish(x, value, budget - filter.steps(), outcome > 0);
    Rejection.unless(outcome >= 0, "Filter is full");
    x.reply.bool(outcome > 0);
  }

  /** Returns 1 if the item was added, 0 if it was present, and -1 if there is no room. */
  private static int addItem(Execution x, CuckooFilter filter, int item, boolean ifNew) {
    long hash = CuckooFilter.hash(x.args, item);
    return ifNew && filter.contains(hash) ? 0 : filter.add(hash, x.limits.stringMax()) ? 1 : -1;
  }

  private static void insert(Execution x, boolean ifNew) {
    Args args = x.args;
    long capacity = 0;
    boolean mayCreate = true;
    int i = 1;
    for (; i < args.count() && !args.is(i, "ITEMS"); i++) {
      if (args.is(i, "NOCREATE")) {
        mayCreate = false;
      } else {
        Rejection.unless(args.is(i, "CAPACITY"), UNKNOWN);
        Rejection.unlessArity(x, ++i < args.count());
        capacity = Checks.integer(x, i, "Bad capacity");
        Rejection.unless(
            capacity >= 2 * setting(x, "cf-bucket-size") && capacity <= CAPACITY_MAX,
            "Capacity must be in the range [cf-bucket-size * 2, " + CAPACITY_MAX + "]");
      }
    }
    int items = args.count() - ++i;
    Rejection.unlessArity(x, items > 0);
    long budget = stepsLeft(x);
    SketchValue value =
        openForAdding(x, mayCreate ? CUCKOO.find(x, 0) : CUCKOO.open(x, 0), capacity, items);
    value.expect(items);
    CuckooFilter filter = new CuckooFilter(value);
    boolean hasChanged = false;
    x.reply.array(items);
    for (; i < args.count(); i++) {
      int outcome = filter.steps() <= budget ? addItem(x, filter, i, ifNew) : -1;
      hasChanged |= outcome > 0;
      if (x.reply.resp3() && !ifNew) {
        x.reply.bool(outcome > 0);
      } else {
        x.reply.integer(outcome);
      }
    }
    finish(x, value, budget - filter.steps(), hasChanged);
  }

  /** Opens a filter for a lookup. As in Redis, a key of another type counts as missing. */
  private static @Nullable CuckooFilter openForTesting(Execution x) {
    SketchValue value = CUCKOO.findLeniently(x, 0);
    int items = x.args.count() - 1;
    if (value == null) {
      Checks.affordable(x, 0, (long) items * ITEM_REPLY_BYTES);
      return null;
    }
    checkLookUps(x, CuckooFilter.header(value), items);
    value.expect(items);
    return new CuckooFilter(value);
  }

  private static void exists(Execution x, boolean asArray) {
    CuckooFilter filter = openForTesting(x);
    if (asArray) {
      x.reply.array(x.args.count() - 1);
    }
    for (int i = 1; i < x.args.count(); i++) {
      x.reply.bool(filter != null && filter.contains(CuckooFilter.hash(x.args, i)));
    }
  }

  private static void count(Execution x) {
    CuckooFilter filter = openForTesting(x);
    x.reply.integer(filter == null ? 0 : filter.count(CuckooFilter.hash(x.args, 1)));
  }

  private static void delete(Execution x) {
    SketchValue value = Checks.present(CUCKOO.findLeniently(x, 0), "Not found");
    long budget = stepsLeft(x);
    checkLookUps(x, CuckooFilter.header(value), 1);
    CuckooFilter filter = new CuckooFilter(value);
    // A removal may compact the filter, which is optional. So it gets only a quarter of the budget,
    // and the rest remains for later commands of the same transaction.
    boolean isRemoved = filter.remove(CuckooFilter.hash(x.args, 1), budget / 4);
    finish(x, value, budget - filter.steps(), isRemoved);
    x.reply.bool(isRemoved);
  }

  private static void compact(Execution x) {
    SketchValue value = Checks.present(CUCKOO.findLeniently(x, 0), "Cuckoo filter was not found");
    long budget = stepsLeft(x);
    checkLookUps(x, CuckooFilter.header(value), 1);
    CuckooFilter filter = new CuckooFilter(value);
    filter.compact(true, budget);
    finish(x, value, budget - filter.steps(), true);
    x.reply.ok();
  }

  private static void info(Execution x) {
    CuckooHeader header = CuckooFilter.header(CUCKOO.open(x, 0));
    x.reply.map(8);
    SketchReplies.field(x, "Size", FILTER_BYTES + LAYER_BYTES * header.layers() + header.bytes());
    SketchReplies.field(x, "Number of buckets", header.buckets());
    SketchReplies.field(x, "Number of filters", header.layers());
    SketchReplies.field(x, "Number of items inserted", header.items());
    SketchReplies.field(x, "Number of items deleted", header.deletes());
    SketchReplies.field(x, "Bucket size", header.bucketSize());
    SketchReplies.field(x, "Expansion rate", header.expansion());
    SketchReplies.field(x, "Max iterations", header.kicksMax());
  }

  private static void debug(Execution x) {
    CuckooHeader h = CuckooFilter.header(CUCKOO.open(x, 0));
    x.reply.bulk(
        String.format(
            Locale.ROOT,
            "bktsize:%d buckets:%d items:%d deletes:%d filters:%d max_iterations:%d expansion:%d",
            h.bucketSize(),
            h.buckets(),
            h.items(),
            h.deletes(),
            h.layers(),
            h.kicksMax(),
            h.expansion()));
  }

  /**
   * Executes CF.SCANDUMP. The header is the chunk with iterator 1. Any other chunk's iterator is 1
   * plus the offset of its end.
   */
  private static void scanDump(Execution x) {
    long iterator = Checks.integer(x, 1, 0, Long.MAX_VALUE, BAD_POSITION);
    SketchValue value = CUCKOO.open(x, 0);
    CuckooHeader header = CuckooFilter.header(value);
    x.reply.array(2);
    if (header.items() == 0 || iterator > header.bytes()) {
      x.reply.integer(0);
      x.reply.nil();
    } else if (iterator == 0) {
      x.reply.integer(1);
      x.reply.bulk(header.chunk());
    } else {
      int count = (int) Math.min(CHUNK_BYTES, restOfLayer(header, iterator - 1));
      Checks.affordable(x, 0, count);
      x.reply.integer(iterator + count);
      int at = x.reply.bulkSpace(count);
      value.read((int) iterator - 1, x.reply.array(), at, count);
    }
  }

  /**
   * The number of bytes from an offset within the filter to the end of that offset's layer. A dump
   * chunk must not extend past its layer.
   */
  private static long restOfLayer(CuckooHeader header, long offset) {
    long next = header.expansion() <= 1 ? offset / header.bytes(0) : 0;
    while (header.start(next) <= offset) {
      next++;
    }
    return header.start(next) - offset;
  }

  private static void loadChunk(Execution x) {
    long iterator = Checks.integer(x, 1, BAD_POSITION);
    Rejection.unless(iterator != 0, BAD_POSITION);
    int count = x.args.length(2);
    if (iterator == 1) {
      Rejection.unless(CUCKOO.find(x, 0) == null, EXISTS);
      Rejection.unless(count == CuckooHeader.CHUNK_BYTES, "Invalid header");
      CuckooHeader header = CuckooHeader.ofChunk(x.args.bytes(2));
      Rejection.unless(header.isValid(), "Couldn't create filter!");
      CuckooFilter.create(x, header);
    } else {
      SketchValue value = CUCKOO.open(x, 0);
      CuckooHeader header = CuckooFilter.header(value);
      long start = iterator - 1 - count;
      Rejection.unless(
          count > 0
              && iterator > count
              && start < header.bytes()
              && count <= restOfLayer(header, start),
          "Couldn't load chunk!");
      value.write((int) start, x.args.array(), x.args.offset(2), count);
    }
    SketchReplies.changed(x);
  }
}
