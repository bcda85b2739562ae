package io.pontoon.node.command.sketch;

import static io.pontoon.node.command.sketch.SketchKind.T_DIGEST;

import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.collection.Rejection;
import org.jspecify.annotations.NullMarked;

/**
 * The TDIGEST commands. A read compresses a copy of the digest and not the stored one, because
 * reads run on only one replica.
 */
@NullMarked
final class TDigestCommands {
  private static final String ERR = "ERR T-Digest: ";
  private static final int DEFAULT_COMPRESSION = 100;

  /** The cost in steps of parsing one number, and of inserting or searching for it. */
  private static final int STEPS_OF_NUMBER = 100;

  private TDigestCommands() {}

  static void bind(Binder binder) {
    Checks.bind(binder, "tdigest.create", TDigestCommands::create);
    Checks.bind(binder, "tdigest.add", TDigestCommands::add);
    Checks.bind(binder, "tdigest.reset", TDigestCommands::reset);
    Checks.bind(binder, "tdigest.merge", TDigestCommands::merge);
    MergeSlices.bind(binder);
    Checks.bind(binder, "tdigest.min", x -> x.result.number(open(x, 0).min()));
    Checks.bind(binder, "tdigest.max", x -> x.result.number(open(x, 0).max()));
    Checks.bind(binder, "tdigest.quantile", TDigestCommands::quantile);
    Checks.bind(binder, "tdigest.cdf", TDigestCommands::cdf);
    Checks.bind(binder, "tdigest.rank", x -> rank(x, false));
    Checks.bind(binder, "tdigest.revrank", x -> rank(x, true));
    Checks.bind(binder, "tdigest.byrank", x -> byRank(x, false));
    Checks.bind(binder, "tdigest.byrevrank", x -> byRank(x, true));
    Checks.bind(binder, "tdigest.trimmed_mean", TDigestCommands::trimmedMean);
    Checks.bind(binder, "tdigest.info", x -> open(x, 0).describe(x));
  }

  private static StoredDigest open(Execution x, int i) {
    return new StoredDigest(T_DIGEST.open(x, i));
  }

  private static void create(Execution x) {
    Rejection.unlessArity(x, x.args.count() == 1 || x.args.count() == 3);
    Rejection.unless(T_DIGEST.find(x, 0) == null, ERR + "key already exists");
    StoredDigest.create(
        x, new TDigest(x.args.count() == 1 ? DEFAULT_COMPRESSION : compression(x, 1), 0));
    SketchReplies.changed(x);
  }

  /** Reads {@code COMPRESSION n} from argument {@code i} on. */
  private static long compression(Execution x, int i) {
    Rejection.unless(x.args.is(i, "COMPRESSION"), ERR + "wrong keyword");
    Rejection.unlessArity(x, i + 1 < x.args.count());
    long compression = Checks.integer(x, i + 1, ERR + "error parsing compression parameter");
    Rejection.unless(compression > 0, ERR + "compression parameter needs to be a positive integer");
    return compression;
  }

  private static void add(Execution x) {
    StoredDigest digest = open(x, 0);
    Checks.affordable(x, (x.args.count() - 1.0) * STEPS_OF_NUMBER, 0);
    double[] observations = new double[x.args.count() - 1];
    for (int i = 0; i < observations.length; i++) {
      observations[i] = Checks.decimal(x, i + 1, ERR + "error parsing val parameter");
      Rejection.unless(
          Double.isFinite(observations[i]), ERR + "val parameter needs to be a finite number");
    }
    digest.add(x, observations);
    SketchReplies.changed(x);
  }

  private static void reset(Execution x) {
    StoredDigest digest = open(x, 0);
    digest.store(new TDigest(digest.compression(), 0));
    SketchReplies.changed(x);
  }

  private static void merge(Execution x) {
    boolean keepsOwn = T_DIGEST.find(x, 0) != null;
    long keys = Checks.integer(x, 1, ERR + "error parsing numkeys");
    Rejection.unless(keys > 0, ERR + "numkeys needs to be a positive integer");
    Rejection.unlessArity(x, keys <= x.args.count() - 2);
    int end = 2 + (int) keys;
    long compression = 0;
    for (int i = end; i < x.args.count(); i++) {
      if (x.args.is(i, "OVERRIDE")) {
        keepsOwn = false;
      } else {
        compression = compression(x, i++);
      }
    }
    long highest = 0;
    for (int i = 2; i < end; i++) {
      highest = Math.max(highest, open(x, i).compression());
    }
    Merger merger = new DigestMerger(x);
    merger.begin(0, compression, highest, keepsOwn);
    for (int i = 2; i < end; i++) {
      merger.add(T_DIGEST.open(x, i), 1);
    }
    merger.store();
    SketchReplies.changed(x);
  }

  /**
   * Begins a reply with one estimate for each argument. An invalid argument replaces the entire
   * reply with an error.
   */
  private static Distribution beginEstimates(Execution x) {
    TDigest digest = open(x, 0).load(x);
    int count = x.args.count() - 1;
    Checks.affordable(x, (double) count * STEPS_OF_NUMBER, (long) count * Checks.NUMBER_BYTES);
    x.reply.array(count);
    return new Distribution(digest);
  }

  private static void quantile(Execution x) {
    Distribution distribution = beginEstimates(x);
    for (int i = 1; i < x.args.count(); i++) {
      double fraction = Checks.decimal(x, i, ERR + "error parsing quantile");
      Rejection.unless(isFraction(fraction), ERR + "quantile should be in [0,1]");
      x.result.number(distribution.quantile(fraction));
    }
  }

  private static boolean isFraction(double number) {
    return number >= 0 && number <= 1;
  }

  private static void cdf(Execution x) {
    Distribution distribution = beginEstimates(x);
    for (int i = 1; i < x.args.count(); i++) {
      x.result.number(distribution.cdf(Checks.decimal(x, i, ERR + "error parsing cdf")));
    }
  }

  private static void rank(Execution x, boolean isReverse) {
    Distribution distribution = beginEstimates(x);
    for (int i = 1; i < x.args.count(); i++) {
      x.reply.integer(
          distribution.rank(Checks.decimal(x, i, ERR + "error parsing value"), isReverse));
    }
  }

  private static void byRank(Execution x, boolean isReverse) {
    Distribution distribution = beginEstimates(x);
    for (int i = 1; i < x.args.count(); i++) {
      long rank = Checks.integer(x, i, ERR + "error parsing rank");
      Rejection.unless(rank >= 0, ERR + "rank needs to be non negative");
      x.result.number(distribution.byRank((double) rank, isReverse));
    }
  }

  private static void trimmedMean(Execution x) {
    StoredDigest digest = open(x, 0);
    double low = Checks.decimal(x, 1, ERR + "error parsing low_cut_percentile");
    double high = Checks.decimal(x, 2, ERR + "error parsing high_cut_percentile");
    Rejection.unless(
        isFraction(low) && isFraction(high),
        ERR + "low_cut_percentile and high_cut_percentile should be in [0,1]");
    Rejection.unless(
        low < high, ERR + "low_cut_percentile should be lower than high_cut_percentile");
    x.result.number(new Distribution(digest.load(x)).trimmedMean(low, high));
  }
}
