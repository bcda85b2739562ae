package io.pontoon.node.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pontoon.node.command.json.Model.Place;
import io.pontoon.node.store.Pages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random paths and edits on random documents, small and paged, compared with {@link Model}. */
@Tag("integration")
class JsonModelTest {
  private static final int COMMANDS = 120;
  private static final Object REMOVED = new Object();

  private final Documents documents = new Documents();
  private SplittableRandom random;
  private Object model;
  private ModelPath path;

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("json.documents", 24));
  }

  @AfterEach
  void close() {
    documents.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void commandsAgreeWithTheModel(int seed) {
    random = new SplittableRandom(seed);
    for (int i = 0; i < COMMANDS; i++) {
      if (i % 40 == 0) {
        model =
            new ArrayList<>(
                List.of(
                    Model.random(random, 30), Model.random(random, 1 << random.nextInt(4, 13))));
        assertEquals("+OK", documents.run("JSON.SET", "k", "$", Model.text(model)));
      }
      path = ModelPath.random(random, model);
      List<Object> values = path.matches().stream().map(Place::value).toList();
      assertEquals(Model.text(values), read(path.text()), path.text());
      edit();
      assertEquals(Model.text(List.of(model)), read("$"), path.text());
    }
    documents.run("JSON.ARRTRIM", "k", "$", "1", "0");
    long entry = documents.store.keyspace.find(new byte[] {'k'}, 0, 1, 0);
    assertFalse(Pages.isPaged(documents.store.keyspace, entry), "an empty document has pages");
  }

  private String read(String at) {
    return Model.text(Model.parse(documents.text("JSON.GET", "k", at)));
  }

  private void edit() {
    String value =
        Model.text(
            Model.random(
                random,
                random.nextInt(1, 2 + 1500 / (1 + path.matches().size()) / random.nextInt(1, 20))));
    int index = random.nextInt(-300, 300) / random.nextInt(1, 100);
    switch (random.nextInt(10)) {
      case 0 -> set(value);
      case 1 -> delete();
      case 2, 3 -> merge(value);
      case 4 ->
          append(Model.string(random, random.nextInt(1 + 1500 / (1 + path.matches().size()))));
      case 5 -> increment();
      case 6 -> arrays(array -> insert(array, array.size(), value), "JSON.ARRAPPEND", value);
      case 7 -> insert(index, value);
      case 8 ->
          arrays(
              array -> trim(array, Math.abs(index) / 8, -1 - Math.abs(index) / 4),
              "JSON.ARRTRIM",
              "" + Math.abs(index) / 8,
              "" + (-1 - Math.abs(index) / 4));
      default -> pop(index);
    }
  }

  private String run(String command, String... rest) {
    List<String> words = new ArrayList<>(List.of(command, "k", path.text()));
    words.addAll(List.of(rest));
    return documents.text(words.toArray(String[]::new));
  }

  private void set(String value) {
    assertEquals(path.matches().isEmpty() ? "$-1" : "+OK", run("JSON.SET", value, "XX"));
    path.matches().forEach(match -> match.set(Model.parse(value)));
  }

  private void delete() {
    String reply = run("JSON.DEL");
    path.matches().forEach(match -> match.set(REMOVED));
    int deleted = purge(model);
    assertEquals(":" + deleted, reply);
    if (deleted > 0 && Model.list(model).isEmpty()) {
      assertEquals("+OK", documents.run("JSON.SET", "k", "$", "[]", "NX"), "the key remains");
    }
  }

  private static int purge(Object value) {
    var children =
        value instanceof Map
            ? Model.map(value).values()
            : value instanceof List ? Model.list(value) : new ArrayList<>();
    int before = children.size();
    children.removeIf(REMOVED::equals);
    return before - children.size() + children.stream().mapToInt(JsonModelTest::purge).sum();
  }

  /**
   * Tests JSON.MERGE, except for recursive paths: their matches can be nested, and the result would
   * then depend on the order of patching.
   */
  private void merge(String patch) {
    if (!path.descends() && !path.matches().isEmpty()) {
      assertEquals("+OK", run("JSON.MERGE", patch));
      path.matches().forEach(match -> match.set(Model.merge(match.value(), Model.parse(patch))));
    }
  }

  private void expect(String reply, Class<?> kind, Function<Place, String> each) {
    String items =
        path.matches().stream()
            .map(match -> " " + (kind.isInstance(match.value()) ? each.apply(match) : "$-1"))
            .collect(Collectors.joining());
    assertEquals("*" + path.matches().size() + items, reply, path.text());
  }

  private void append(String suffix) {
    expect(
        run("JSON.STRAPPEND", Model.text(suffix)),
        String.class,
        match -> {
          match.set(match.value() + suffix);
          return ":" + (match.value() + suffix).getBytes(StandardCharsets.UTF_8).length;
        });
  }

  private void increment() {
    String reply = run("JSON.NUMINCRBY", "3");
    List<Object> results = new ArrayList<>();
    for (Place match : path.matches()) {
      results.add(
          switch (match.value()) {
            case Long integer -> (Object) (integer + 3);
            case Double number -> (Object) (number + 3);
            default -> Model.NULL;
          });
      if (match.value() instanceof Number) {
        match.set(results.getLast());
      }
    }
    assertEquals(results, Model.parse(reply));
  }

  private void arrays(Function<List<Object>, Integer> change, String command, String... rest) {
    expect(run(command, rest), List.class, match -> ":" + change.apply(Model.list(match.value())));
  }

  private static int insert(List<Object> array, int index, String value) {
    array.add(index < 0 ? array.size() + index : index, Model.parse(value));
    return array.size();
  }

  private void insert(int index, String value) {
    if (path.matches().stream()
        .anyMatch(
            match -> match.value() instanceof List<?> array && array.size() < Math.abs(index))) {
      assertEquals("-ERR index out of bounds", run("JSON.ARRINSERT", "" + index, value));
    } else {
      arrays(array -> insert(array, index, value), "JSON.ARRINSERT", "" + index, value);
    }
  }

  private static int trim(List<Object> array, int start, int stop) {
    array
        .subList(Math.min(array.size(), 1 + Math.max(0, array.size() + stop)), array.size())
        .clear();
    array.subList(0, Math.min(start, array.size())).clear();
    return array.size();
  }

  private void pop(int index) {
    run("JSON.ARRPOP", "" + index);
    for (Place match : path.matches()) {
      if (match.value() instanceof List<?> array && !array.isEmpty()) {
        array.remove(Math.clamp(index < 0 ? array.size() + index : index, 0, array.size() - 1));
      }
    }
  }
}
