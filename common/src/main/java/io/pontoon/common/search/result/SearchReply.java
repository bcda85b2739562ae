package io.pontoon.common.search.result;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.ExpandedJson;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.query.SearchRequest.Flag;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the reply of FT.SEARCH: a flat array in RESP2, and nested maps in RESP3. */
@NullMarked
final class SearchReply {
  private final SearchRequest request;
  private final RespWriter out;
  private final int partsOfRow;

  SearchReply(SearchRequest request, RespWriter out) {
    this.request = request;
    this.out = out;
    long extras =
        Stream.of(Flag.WITHSCORES, Flag.WITHPAYLOADS, Flag.WITHSORTKEYS)
            .filter(request::has)
            .count();
    this.partsOfRow = (int) extras + (request.has(Flag.NOCONTENT) ? 1 : 2);
  }

  void begin(int rows, long total) {
    if (!out.resp3()) {
      out.array(1 + rows * partsOfRow);
      out.integer(total);
      return;
    }
    out.map(5);
    out.simple("attributes");
    out.array(0);
    out.simple("format");
    out.simple(request.query().expands() ? "EXPAND" : "STRING");
    out.simple("results");
    out.array(rows);
  }

  void add(Row row) {
    if (out.resp3()) {
      out.map(partsOfRow + 1);
    }
    row(row);
    if (out.resp3()) {
      out.simple("values");
      out.array(0);
    }
  }

  void end(long total, List<String> warnings) {
    if (out.resp3()) {
      out.simple("total_results");
      out.integer(total);
      out.simple("warning");
      out.array(warnings.size());
      warnings.forEach(out::simple);
    }
  }

  private void row(Row row) {
    RowContents contents =
        row.contents() == null
            ? new RowContents(null, null, Map.of())
            : RowContents.decode(row.contents());
    label("id");
    out.bulk(row.key());
    if (request.has(Flag.WITHSCORES)) {
      label("score");
      score(row.score(), contents.explanation());
    }
    if (request.has(Flag.WITHPAYLOADS)) {
      label("payload");
      optional(contents.payload());
    }
    if (request.has(Flag.WITHSORTKEYS)) {
      label("sortkey");
      optional(request.sortBy() == null ? null : sortKey(row));
    }
    if (!request.has(Flag.NOCONTENT)) {
      label("extra_attributes");
      out.map(contents.fields().size());
      contents
          .fields()
          .forEach((name, value) -> {
            out.bulk(name);
            field(request.returned().getOrDefault(name, name), value);
          });
    }
  }

  private void field(String source, @Nullable String value) {
    if (value == null || !request.query().expands() || source.equals("__key")) {
      optional(value);
    } else if (request.query().distanceNames().contains(source)) {
      ExpandedJson.number(ByteStrings.number(value), out);
    } else {
      ExpandedJson.write(value, out);
    }
  }

  private void score(double score, @Nullable String explanation) {
    if (explanation != null) {
      out.array(2);
    }
    out.number(DoubleText.of(score));
    if (explanation != null) {
      out.raw(ByteStrings.bytes(explanation));
    }
  }

  private static @Nullable String sortKey(Row row) {
    if (row.text() != null) {
      return "$" + row.text();
    }
    return Double.isNaN(row.number()) ? null : "#" + DoubleText.of(row.number());
  }

  private void label(String name) {
    if (out.resp3()) {
      out.simple(name);
    }
  }

  private void optional(@Nullable String text) {
    if (text == null) {
      out.nil();
    } else {
      out.bulk(text);
    }
  }
}
