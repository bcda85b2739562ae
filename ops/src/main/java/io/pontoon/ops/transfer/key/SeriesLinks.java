package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ImportedPayload;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.series.Buckets;
import io.pontoon.common.series.RuleRecovery;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesDump;
import io.pontoon.common.series.ShownRule;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The compaction rules of a series, from TS.INFO, and their open buckets, from TS.GET LATEST.
 *
 * @param source the series whose compaction rule writes to this one
 * @param refusal why the rules are not known; null if they are
 */
@NullMarked
record SeriesLinks(
    @Nullable String source, List<ShownRule> rules, long lastTime, @Nullable String refusal)
    implements KeyLinks {
  private static final String LOST_SAMPLES =
      "time series with a rule whose open bucket has counted samples that have expired, so that"
          + " DUMP cannot reproduce it; import by replication or from a dump file";

  static List<KeyLinks> read(List<byte[]> keys, Reads server) {
    List<Reply> infos = server.each(keys, "TS.INFO");
    List<byte[]> destinations =
        infos.stream()
            .flatMap(info -> rulesOf(info).stream())
            .map(rule -> rule.parts().getFirst().bytes())
            .toList();
    Iterator<Reply> latest = server.each(destinations, "TS.GET", "LATEST").iterator();
    List<KeyLinks> links = new ArrayList<>();
    infos.forEach(info -> links.add(of(info, latest)));
    return links;
  }

  private static List<Reply> rulesOf(Reply info) {
    return info.isError() ? List.of() : SeriesTransfer.fields(info).apply("rules").parts();
  }

  /**
   * Parses a reply to TS.INFO. {@code latest} supplies one reply to TS.GET LATEST for each rule.
   */
  private static SeriesLinks of(Reply info, Iterator<Reply> latest) {
    if (info.isError()) {
      boolean isGone = info.utf8().matches("(?s).*(WRONGTYPE|key does not exist).*");
      return new SeriesLinks(null, List.of(), 0, isGone ? null : info.utf8());
    }
    Function<String, Reply> fields = SeriesTransfer.fields(info);
    long lastTime = fields.apply("lastTimestamp").number();
    boolean hasSamples = fields.apply("totalSamples").number() > 0;
    List<ShownRule> rules = new ArrayList<>();
    String refusal = null;
    for (Reply rule : rulesOf(info)) {
      Reply result = latest.next();
      refusal = result.isError() && result.utf8().startsWith("NOPERM") ? result.utf8() : refusal;
      rules.add(rule(rule.parts(), hasSamples ? result : null, lastTime));
    }
    Reply source = fields.apply("sourceKey");
    return new SeriesLinks(source.isNil() ? null : text(source), rules, lastTime, refusal);
  }

  /** Parses one rule. Old servers report no alignment, and answer TS.GET LATEST with an error. */
  private static ShownRule rule(List<Reply> parts, @Nullable Reply result, long lastTime) {
    long duration = Math.max(1, parts.get(1).number());
    Buckets buckets = new Buckets(duration, parts.size() > 3 ? parts.get(3).number() : 0);
    long open = buckets.start(lastTime);
    Sample latest = null;
    if (result != null && result.isError()) {
      latest = new Sample(open, Double.NaN);
    } else if (result != null && !result.parts().isEmpty()) {
      // If the rule has no open bucket, the reply is the destination's last stored sample.
      Sample shown = SeriesTransfer.sample(result);
      latest = shown.time() == open ? shown : null;
    }
    String aggregation = Words.keyword(parts.get(2).bytes());
    return ShownRule.of(text(parts.getFirst()), aggregation, buckets, latest)
        .orElseThrow(() ->
            new TransferException(
                "cannot store a rule with the aggregation %s; delete it with TS.DELETERULE"
                    .formatted(aggregation)));
  }

  private static String text(Reply name) {
    return new String(name.bytes(), ISO_8859_1);
  }

  @Override
  public boolean isKnown() {
    return refusal == null;
  }

  @Override
  public boolean isAlike(KeyLinks other) {
    return !isKnown()
        || !other.isKnown()
        || (other instanceof SeriesLinks links
            && Objects.equals(source, links.source)
            && rules.size() == links.rules.size()
            && rules.stream().allMatch(rule -> links.rules.stream().anyMatch(rule::isAlike)));
  }

  @Override
  public byte[] addTo(byte[] payload, Consumer<String> missing) {
    if (!isKnown()) {
      missing.accept(
          "rules of time series, since the source answers: %s; allow +ts.info +ts.get"
              .formatted(refusal));
      return payload;
    } else if (source == null && rules.isEmpty()) {
      return payload;
    }
    return ifSeries(payload, fields -> recover(fields, missing))
        .flatMap(head -> ifSeries(payload, fields -> Optional.of(withHead(head, fields))))
        .orElse(payload);
  }

  /** Adds the links to a dump. Returns empty if it has them already, as dumps of old servers do. */
  private Optional<SeriesDump> recover(ModuleInput fields, Consumer<String> missing) {
    SeriesDump dump = SeriesTransfer.read(fields);
    if (!dump.linkedNames().isEmpty()) {
      return Optional.empty();
    }
    // Report lost samples only if the series is unchanged since its rules were read. A changed
    // series will differ in the next comparison anyway.
    if (!RuleRecovery.addLinks(dump, fields, source, rules) && dump.last.time() == lastTime) {
      missing.accept(LOST_SAMPLES);
    }
    return Optional.of(dump);
  }

  private static byte[] withHead(SeriesDump head, ModuleInput fields) {
    SeriesTransfer.read(fields); // Skips the dump's original header.
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = head.write(writer);
    out.copy(fields);
    out.end();
    return ValuePieces.finish(writer);
  }

  /** Reads the payload as a series. Returns empty if the key's type has changed meanwhile. */
  private static <T> Optional<T> ifSeries(byte[] payload, Function<ModuleInput, Optional<T>> read) {
    List<T> result = new ArrayList<>(1);
    new ImportedPayload(payload)
        .read(
            new IgnoredValue() {
              @Override
              public void module(ModuleType type, ModuleInput fields) {
                if (type == ModuleType.TIME_SERIES) {
                  read.apply(fields).ifPresent(result::add);
                }
              }
            });
    return result.stream().findFirst();
  }
}
