package io.pontoon.common.search;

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

  /** The number of entries that {@link #write} adds to the reply's map. */
  public static int pairs(IndexDefinition definition) {
    return definition.customStopWords() == null ? 4 : 5;
  }

  public static void write(IndexDefinition definition, RespWriter out) {
    writeHead(definition, true, out);
    writeStopWords(definition, out);
  }

  /**
   * Writes the four entries of FT.INFO that precede the index's statistics.
   *
   * @param repliesAsRedis8 whether implied options and INDEXALL are shown, unlike in release 0.5.0
   */
  public static void writeHead(
      IndexDefinition definition, boolean repliesAsRedis8, RespWriter out) {
    out.simple("index_name");
    NestedReply.write(definition.name(), out);
    out.simple("index_options");
    NestedReply.write(
        Arrays.stream(Option.values())
            .filter(option ->
                isListed(option, definition) && (repliesAsRedis8 || definition.has(option)))
            .map(Option::name)
            .toList(),
        out);
    out.simple("index_definition");
    Map<String, Object> keys = keys(definition, repliesAsRedis8);
    out.map(keys.size());
    NestedReply.entries(keys, out);
    out.simple("attributes");
    out.array(definition.fields().size());
    definition.fields().forEach(field -> attribute(field, out));
  }

  /**
   * Writes the entry of FT.INFO that follows the statistics, if the index has custom stop words.
   */
  public static void writeStopWords(IndexDefinition definition, RespWriter out) {
    Set<String> stopWords = definition.customStopWords();
    if (stopWords != null) {
      out.simple("stopwords_list");
      out.array(stopWords.size());
      stopWords.forEach(out::bulk);
    }
  }

  private static boolean isListed(Option option, IndexDefinition definition) {
    return switch (option) {
      case SKIPINITIALSCAN, _ALTERED_WITHOUT_SCAN, _STRICT_ARRAYS -> false;
      case NOHL -> definition.has(option) || definition.has(Option.NOOFFSETS);
      case MAXTEXTFIELDS -> definition.isWide();
      default -> definition.has(option);
    };
  }

  private static Map<String, Object> keys(IndexDefinition definition, boolean repliesAsRedis8) {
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
    keys.put("indexes_all", Boolean.toString(repliesAsRedis8 && definition.indexesAll()));
    if (definition.idleSeconds() > 0) {
      keys.put("temporary", Long.toString(definition.idleSeconds()));
    }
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
      case GEOSHAPE ->
          values.put("coord_system", field.has(Field.Flag.FLAT) ? "FLAT" : "SPHERICAL");
      case NUMERIC, GEO -> {}
    }
    List<String> flags =
        field.flags().stream()
            .filter(flag -> flag != Field.Flag.FLAT)
            .map(Field.Flag::name)
            .toList();
    if (out.resp3()) {
      values.put("flags", flags);
      out.map(values.size());
      NestedReply.entries(values, out);
    } else {
      out.array(2 * values.size() + flags.size());
      NestedReply.entries(values, out);
      flags.forEach(out::simple);
    }
  }

  private static void addVector(VectorOptions vector, Map<String, Object> values) {
    values.put("algorithm", vector.algorithm());
    values.put("data_type", vector.type());
    values.put("dim", vector.dimension());
    values.put("distance_metric", vector.metric());
    VectorOptions.Vamana vamana = vector.vamana();
    if (vamana != null) {
      values.put("graph_max_degree", vamana.degree());
      values.put("construction_window_size", vector.efConstruction());
      values.put(
          "compression", vamana.compression().isEmpty() ? "NO_COMPRESSION" : vamana.compression());
      if (vamana.trainingThreshold() > 0) {
        values.put("training_threshold", vamana.trainingThreshold());
      }
      if (vamana.reducedDimension() > 0) {
        values.put("reduced_dim", vamana.reducedDimension());
      }
    } else if (vector.hnsw()) {
      values.put("M", vector.m());
      values.put("ef_construction", vector.efConstruction());
    }
  }
}
