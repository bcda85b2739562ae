package io.pontoon.ops.transfer.index;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Rebuilds the arguments of FT.CREATE from a reply to FT.INFO in RESP2. */
@NullMarked
public final class IndexInfo {
  /** The entries of {@code index_definition} that are options of FT.CREATE with one value. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "key_type",
          "ON",
          "filter",
          "FILTER",
          "default_language",
          "LANGUAGE",
          "language_field",
          "LANGUAGE_FIELD",
          "default_score",
          "SCORE",
          "score_field",
          "SCORE_FIELD",
          "payload_field",
          "PAYLOAD_FIELD",
          "temporary",
          "TEMPORARY");

  /** The entries of a vector field, with their names in FT.CREATE. */
  private static final Map<String, String> VECTOR =
      Map.ofEntries(
          Map.entry("data_type", "TYPE"),
          Map.entry("dim", "DIM"),
          Map.entry("distance_metric", "DISTANCE_METRIC"),
          Map.entry("M", "M"),
          Map.entry("ef_construction", "EF_CONSTRUCTION"),
          Map.entry("ef_runtime", "EF_RUNTIME"),
          Map.entry("epsilon", "EPSILON"),
          Map.entry("graph_max_degree", "GRAPH_MAX_DEGREE"),
          Map.entry("construction_window_size", "CONSTRUCTION_WINDOW_SIZE"),
          Map.entry("training_threshold", "TRAINING_THRESHOLD"),
          Map.entry("reduced_dim", "REDUCE"));

  /**
   * The number of leading words in a field's description: identifier, alias and type, each after
   * its label.
   */
  private static final int FIELD_HEAD = 6;

  private final Map<String, Reply> entries;

  public IndexInfo(Reply info) {
    this.entries = pairs(info);
  }

  private static Map<String, Reply> pairs(@Nullable Reply map) {
    List<Reply> parts = parts(map);
    Map<String, Reply> pairs = new LinkedHashMap<>();
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      pairs.put(text(parts.get(i)), parts.get(i + 1));
    }
    return pairs;
  }

  private static List<Reply> parts(@Nullable Reply array) {
    return array == null || array.parts() == null ? List.of() : array.parts();
  }

  private static String text(Reply reply) {
    return Objects.requireNonNullElse(reply.text(), "");
  }

  private static List<String> texts(@Nullable Reply array) {
    return parts(array).stream().map(IndexInfo::text).toList();
  }

  /** The index's aliases. Pontoon lists them, but Redis does not. */
  public List<String> aliases() {
    return texts(entries.get("aliases"));
  }

  /** The arguments of FT.CREATE, one character for each byte. */
  public List<String> words(String name) {
    List<String> words = new ArrayList<>(List.of(name));
    pairs(entries.get("index_definition"))
        .forEach((key, value) -> {
          if (key.equals("prefixes")) {
            addCounted("PREFIX", texts(value), words);
          } else if (key.equals("indexes_all") && text(value).equals("true")) {
            words.addAll(List.of("INDEXALL", "ENABLE"));
          } else if (OPTIONS.containsKey(key)) {
            words.addAll(List.of(OPTIONS.get(key), text(value)));
          }
        });
    words.addAll(texts(entries.get("index_options")));
    if (entries.containsKey("stopwords_list")) {
      addCounted("STOPWORDS", texts(entries.get("stopwords_list")), words);
    }
    words.add("SCHEMA");
    parts(entries.get("attributes")).forEach(field -> addField(texts(field), words));
    return words;
  }

  private static void addCounted(String option, List<String> values, List<String> to) {
    to.addAll(List.of(option, Integer.toString(values.size())));
    to.addAll(values);
  }

  private static void addField(List<String> field, List<String> to) {
    if (field.size() < FIELD_HEAD) {
      to.addAll(field); // malformed; Pontoon's error will be reported
      return;
    }
    to.addAll(List.of(field.get(1), "AS", field.get(3), field.get(5)));
    List<String> parameters = new ArrayList<>();
    List<String> flags = new ArrayList<>();
    String algorithm = null;
    for (Iterator<String> rest = field.listIterator(FIELD_HEAD); rest.hasNext(); ) {
      String word = rest.next();
      if (word.equals("algorithm") && rest.hasNext()) {
        algorithm = rest.next();
      } else if (VECTOR.containsKey(word) && rest.hasNext()) {
        parameters.addAll(List.of(VECTOR.get(word), rest.next()));
      } else if (word.equals("compression") && rest.hasNext()) {
        // Without Intel's library, Redis reports GlobalSQ8 for every compression.
        String kind = rest.next().replace("GlobalSQ8", "LVQ8");
        parameters.addAll(kind.equals("NO_COMPRESSION") ? List.of() : List.of("COMPRESSION", kind));
      } else if (word.equals("coord_system") && rest.hasNext()) {
        flags.add(rest.next());
      } else if (word.equals("SEPARATOR") && rest.hasNext()) {
        String separator = rest.next();
        flags.addAll(separator.isEmpty() ? List.of() : List.of(word, separator));
      } else {
        flags.add(word);
      }
    }
    if (algorithm != null) {
      addCounted(algorithm, parameters, to);
    }
    // FT.CREATE expects these flags last, although FT.INFO lists them before other flags.
    List<String> last = List.of("SORTABLE", "UNF", "NOINDEX");
    flags.stream().filter(flag -> !last.contains(flag)).forEach(to::add);
    last.stream().filter(flags::contains).forEach(to::add);
  }
}
