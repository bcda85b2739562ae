package io.pontoon.common.series;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The compaction rules that connect a series to its source and destinations. A link is valid only
 * while both series name each other, so deleting or replacing either key ends it without touching
 * the other.
 */
@NullMarked
public final class Links {
  /** The size limit of a series' links, because every sample updates all its rules. */
  public static final int BYTES_MAX = 32 << 10;

  public static final String TOO_LARGE =
      "ERR TSDB: the rules of a series may take 32 KiB; use fewer rules or shorter keys";

  /** The source series, whose compaction rule writes to this series; see {@link SeriesNames}. */
  public @Nullable String source;

  public final List<Rule> rules = new ArrayList<>(0);

  public static Links decode(byte[] bytes) {
    Links links = new Links();
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    links.source = in.hasMore() && in.nextByte() != 0 ? in.nextText() : null;
    while (in.hasMore()) {
      String destination = in.nextText();
      Buckets buckets = new Buckets(in.nextVarint(), in.nextVarint());
      long open = in.nextLong();
      SeriesDump.require(buckets.duration() > 0 && buckets.alignment() >= 0 && open >= Rule.NONE);
      links.rules.add(new Rule(destination, buckets, open, Aggregate.read(in)));
    }
    return links;
  }

  /** Encodes the links; the result is empty if there are none. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter(80 * rules.size());
    if (source != null) {
      out.putByte(1);
      out.putText(source);
    } else if (!rules.isEmpty()) {
      out.putByte(0);
    }
    for (Rule rule : rules) {
      out.putText(rule.destination);
      out.putVarint(rule.buckets.duration());
      out.putVarint(rule.buckets.alignment());
      out.putLong(rule.open);
      rule.aggregate.write(out);
    }
    return out.toBytes();
  }

  public Optional<Rule> rule(String destination) {
    return rules.stream().filter(rule -> rule.destination.equals(destination)).findFirst();
  }

  /** The names of all linked series. */
  List<String> names() {
    return Stream.concat(Stream.ofNullable(source), rules.stream().map(rule -> rule.destination))
        .toList();
  }

  void remove(String name) {
    source = name.equals(source) ? null : source;
    rules.removeIf(rule -> rule.destination.equals(name));
  }

  /**
   * Updates the links after a linked series was renamed. A link to the key that the rename
   * overwrote is removed.
   */
  void rename(String from, String to) {
    remove(to);
    source = from.equals(source) ? to : source;
    rule(from).ifPresent(rule -> rule.destination = to);
  }
}
