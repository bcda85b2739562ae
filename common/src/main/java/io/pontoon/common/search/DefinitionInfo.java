package io.pontoon.common.search;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.IndexDefinition.Option;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the part of FT.INFO that describes a definition. The order is Redis's, because some
 * clients read it by position.
 */
@NullMarked
public final class DefinitionInfo {
  private DefinitionInfo() {}

  /** The number of names and values that {@link #write} adds to a map. */
  public static int pairs(IndexDefinition definition) {
    return definition.customStopWords() == null ? 4 : 5;
  }

  public static void write(IndexDefinition definition, RespWriter out) {
    writeHead(definition, out);
    writeStopWords(definition, out);
  }

  /** Writes the four entries that precede the figures. */
  public static void writeHead(IndexDefinition definition, RespWriter out) {
    out.simple("index_name");
    value(definition.name(), out);
    out.simple("index_options");
    value(
        Arrays.stream(Option.values())
            .filter(option -> option != Option.SKIPINITIALSCAN && definition.has(option))
            .map(Option::name)
            .toList(),
        out);
    out.simple("index_definition");
    Map<String, Object> keys = keys(definition);
    out.map(keys.size());
    entries(keys, out);
    out.simple("attributes");
    out.array(definition.fields().size());
    definition.fields().forEach(field -> attribute(field, out));
  }

  /** Writes the entry that follows the figures, if the index has its own stop words. */
  public static void writeStopWords(IndexDefinition definition, RespWriter out) {
    Set<String> stopWords = definition.customStopWords();
    if (stopWords != null) {
      out.simple("stopwords_list");
      out.array(stopWords.size());
      stopWords.forEach(out::bulk);
    }
  }

  private static Map<String, Object> keys(IndexDefinition definition) {
    Map<String, Object> keys = new LinkedHashMap<>();
    keys.put("key_type", definition.json() ? "JSON" : "HASH");
    keys.put("prefixes", definition.prefixes());
    keys.compute("filter", (_, _) -> definition.filter());
    if (definition.language() != Language.ENGLISH) {
      keys.put("default_language", definition.language().word());
    }
    keys.compute("language_field", (_, _) -> definition.languageField());
    keys.put("default_score", definition.score());
    keys.compute("score_field", (_, _) -> definition.scoreField());
    keys.compute("payload_field", (_, _) -> definition.payloadField());
    keys.put("indexes_all", "false");
    return keys;
  }

  private static void attribute(Field field, RespWriter out) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("identifier", field.identifier());
    values.put("attribute", field.name());
    values.put("type", field.type().name());
    switch (field.type()) {
      case TEXT -> values.put("WEIGHT", field.weight());
      case TAG -> values.put("SEPARATOR", field.separator());
      case VECTOR -> addVector(field.vector(), values);
      case NUMERIC, GEO -> {}
    }
    List<String> flags = field.flags().stream().map(Field.Flag::name).toList();
    if (out.resp3()) {
      values.put("flags", flags);
      out.map(values.size());
      entries(values, out);
    } else {
      out.array(2 * values.size() + flags.size());
      entries(values, out);
      flags.forEach(out::simple);
    }
  }

  private static void addVector(VectorOptions vector, Map<String, Object> values) {
    values.put("algorithm", vector.algorithm());
    values.put("data_type", vector.type());
    values.put("dim", vector.dimension());
    values.put("distance_metric", vector.metric());
    if (vector.hnsw()) {
      values.put("M", vector.m());
      values.put("ef_construction", vector.efConstruction());
    }
  }

  private static void entries(Map<String, Object> values, RespWriter out) {
    values.forEach(
        (name, value) -> {
          out.simple(name);
          value(value, out);
        });
  }

  private static void value(Object value, RespWriter out) {
    switch (value) {
      case Integer number -> out.integer(number);
      case Double number -> out.number(DoubleText.of(number));
      case List<?> list -> {
        out.array(list.size());
        list.forEach(element -> value(element, out));
      }
      default -> {
        String text = value.toString();
        if (text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
          out.simple(text);
        } else {
          out.bulk(text);
        }
      }
    }
  }
}
