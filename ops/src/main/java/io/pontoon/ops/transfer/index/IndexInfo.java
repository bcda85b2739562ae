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
          "key_type", "ON",
          "filter", "FILTER",
          "default_language", "LANGUAGE",
          "language_field", "LANGUAGE_FIELD",
          "default_score", "SCORE",
          "score_field", "SCORE_FIELD",
          "payload_field", "PAYLOAD_FIELD");

  /** The entries of a vector field, with their names in FT.CREATE. */
  private static final Map<String, String> VECTOR =
      Map.of(
          "data_type", "TYPE",
          "dim", "DIM",
          "distance_metric", "DISTANCE_METRIC",
          "M", "M",
          "ef_construction", "EF_CONSTRUCTION",
          "ef_runtime", "EF_RUNTIME",
          "epsilon", "EPSILON");

  /** Identifier, alias and type come first, each behind its name. */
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

  /** Redis does not list them; Pontoon does. */
  public List<String> aliases() {
    return texts(entries.get("aliases"));
  }

  /** The arguments of FT.CREATE, one character for each byte. */
  public List<String> words(String name) {
    List<String> words = new ArrayList<>(List.of(name));
    pairs(entries.get("index_definition"))
        .forEach(
            (key, value) -> {
              if (key.equals("prefixes")) {
                addCounted("PREFIX", texts(value), words);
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
      to.addAll(field); // Pontoon's refusal is reported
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
    // FT.CREATE takes these last, although FT.INFO has them before other flags.
    List<String> last = List.of("SORTABLE", "UNF", "NOINDEX");
    flags.stream().filter(flag -> !last.contains(flag)).forEach(to::add);
    last.stream().filter(flags::contains).forEach(to::add);
  }
}
