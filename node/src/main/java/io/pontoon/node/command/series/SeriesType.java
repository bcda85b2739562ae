package io.pontoon.node.command.series;

import static io.pontoon.node.command.series.SeriesCall.guarded;
import static io.pontoon.node.command.series.SeriesCall.internal;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.resp.Args;
import io.pontoon.common.series.DumpedChunk;
import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.LinkedCall;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SampleRun;
import io.pontoon.common.series.Samples;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.common.series.SeriesDump;
import io.pontoon.common.series.SeriesException;
import io.pontoon.common.series.SeriesNames;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.StoredValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The data type of time series. */
@NullMarked
public final class SeriesType implements ModuleDataType {
  /**
   * The cost in steps of restoring one sample, which is unpacked, checked, buffered and appended.
   */
  private static final int STEPS_OF_RESTORING = 30;

  private static final int STEPS_OF_DUMPING = 6;

  /** The maximum size in bytes of the header numbers that precede a dumped chunk of samples. */
  private static final int CHUNK_HEAD_BYTES = 128;

  @Override
  public ModuleType module() {
    return ModuleType.TIME_SERIES;
  }

  @Override
  public void bind(Binder binder) {
    binder.bind("ts.create", guarded(SeriesWrites::create));
    binder.bind("ts.alter", guarded(SeriesWrites::alter));
    binder.bind("ts.add", guarded(SeriesWrites::add));
    binder.bind("ts.madd", guarded(SeriesWrites::addMany));
    binder.bind("ts.incrby", guarded(x -> SeriesWrites.increment(x, 1)));
    binder.bind("ts.decrby", guarded(x -> SeriesWrites.increment(x, -1)));
    binder.bind("ts.del", guarded(SeriesWrites::delete));
    // These commands always go back to the router, which runs them as a transaction with locks. So
    // a series cannot gain a rule while a pipeline has reserved its key.
    binder.bind("ts.createrule", x -> x.reply.error(Signal.NeedsOtherKeys.ERROR));
    binder.bind("ts.deleterule", x -> x.reply.error(Signal.NeedsOtherKeys.ERROR));
    SeriesReads.COMMANDS.forEach((name, read) ->
        binder.bind(
            name, guarded(x -> read.accept(new SeriesReads(x, SeriesCall.words(x), null)))));
    CommandTable table = CommandTable.standard();
    binder.bind(
        table.internal("series_links"),
        guarded(x -> x.reply.bulk(SeriesCall.existing(x).cell.links().encode())));
    binder.bind(table.internal("series_relink"), internal(SeriesWrites::relink));
    binder.bind(SampleRun.ROW, internal(ManySamples::addRun));
    binder.bind(table.internal("series_compact"), internal(Compaction::apply));
    binder.bind(table.internal("series_read"), internal(SeriesReads::withLinks));
    binder.bind(table.internal("series_latest"), internal(SeriesReads::openBucket));
    binder.bind(table.internal("series_query"), internal(LabelSearch::run));
  }

  @Override
  public boolean isLinked(Execution x, long entry) {
    return hasLinks(x, entry);
  }

  @Override
  public boolean needsNoLink(
      Keyspace keyspace, long entry, CommandSpec spec, Args args, int key, Period applied) {
    Series series = new Series(keyspace, entry, 0);
    if (!series.cell.hasLinks()
        || (spec.across() != Across.NONE && spec.across() != Across.SPLIT)) {
      return false;
    }
    return spec.isWrite()
        ? SeriesWrites.staysInSeries(series, new SeriesArguments(spec, args, 1), key, applied)
        : !LinkedCall.isInfo(spec) && series.cell.links().source == null;
  }

  static boolean hasLinks(Execution x, long entry) {
    return SeriesCall.isSeries(x, entry) && new SeriesCell(x.keyspace, entry).hasLinks();
  }

  @Override
  public void unlink(Execution x, long entry) {
    new SeriesCell(x.keyspace, entry).links(new Links());
  }

  /**
   * Dumps the series. As in Redis, compaction rules are included only in a backup, not in the reply
   * of DUMP.
   */
  @Override
  public boolean dump(long entry, DumpOutput to) {
    Series series = new Series(to.keyspace(), entry, 0);
    SeriesDump dump = new SeriesDump();
    dump.name = SeriesNames.relative(series.cell.key());
    dump.options = series.options;
    dump.labels = series.cell.labels();
    dump.links = to.withLinks() ? series.cell.links() : dump.links;
    dump.last = new Sample(series.lastTime(), series.lastValue());
    dump.samples = series.count();
    dump.chunks = series.blockCount();
    ModuleOutput out = dump.write(to.writer());
    boolean fits =
        series.forEachBlock((block, _) -> {
          to.keyspace().effort().spend((long) STEPS_OF_DUMPING * block.size());
          DumpedChunk.write(block, dump.options.isCompressed(), out);
          return to.fits(CHUNK_HEAD_BYTES);
        });
    out.end();
    return fits;
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    SeriesDump dump;
    try {
      dump = SeriesDump.read(in);
    } catch (SeriesException tooLarge) {
      throw new TooLargeException(tooLarge.reply());
    }
    if (in.encoding() < SeriesDump.WITH_NAN) {
      // An old Redis includes compaction rules in a DUMP, but RESTORE must drop them. Imports use
      // the newest encoding, so they skip this branch and keep their rules.
      dump.links = new Links();
    }
    PackedSamples samples = new PackedSamples();
    DumpedChunk.readAll(
        dump,
        in,
        (time, value) -> {
          if (samples.count == x.limits.elementsMax()) {
            throw new TooLargeException(
                "ERR the payload has too many samples; add them with TS.MADD, or use pontoon"
                    + " import");
          }
          x.spend(STEPS_OF_RESTORING);
          samples.add(time, value);
          return true;
        });
    return () -> {
      Series series = SeriesCall.create(x, dump.options, dump.labels, dump.links);
      series.importedUntil = dump.samples > samples.count ? dump.last.time() : 0;
      samples.addTo(series);
      series.save();
    };
  }

  /** Buffers a payload's samples in compressed form until the entire payload has been checked. */
  private static final class PackedSamples {
    private final List<ByteWriter> blocks = new ArrayList<>();
    private SampleCodec codec = new SampleCodec();
    private long count;

    void add(long time, double value) {
      if (count++ % Series.BLOCK_SAMPLES == 0) {
        blocks.add(new ByteWriter(64));
        codec = new SampleCodec();
      }
      codec.write(time, value, blocks.getLast());
    }

    void addTo(Series series) {
      Samples samples = new Samples(Series.BLOCK_SAMPLES);
      for (ByteWriter block : blocks) {
        samples.clear();
        SampleCodec.read(new ByteReader(block.array(), 0, block.length()), samples);
        for (int i = 0; i < samples.size(); i++) {
          series.put(samples.time(i), samples.value(i), DuplicatePolicy.LAST);
        }
      }
    }
  }

  @Override
  public void check(StoredValue value) {
    new SeriesCheck(value).run();
  }
}
