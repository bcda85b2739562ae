package io.pontoon.node.command.json;

import io.pontoon.node.command.json.Model.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** A random JSONPath below the root, and what it selects in the model. No match occurs twice. */
record ModelPath(String text, List<Place> matches, boolean descends) {
  private record Step(String text, Function<Place, List<Place>> select) {}

  static ModelPath random(RandomGenerator random, Object document) {
    StringBuilder text = new StringBuilder("$");
    List<Place> matches = List.of(new Place(null, null, document));
    boolean descends = false;
    do {
      Step step = step(random, matches.get(random.nextInt(matches.size())));
      if (!descends && random.nextInt(8) == 0) {
        descends = true;
        text.append("..");
        List<Place> all = new ArrayList<>();
        matches.forEach(match -> addWithDescendants(match, all));
        matches = all;
      }
      text.append('[').append(step.text).append(']');
      matches = matches.stream().flatMap(match -> step.select.apply(match).stream()).toList();
    } while (matches.stream().anyMatch(match -> !match.children().isEmpty())
        && random.nextInt(5) < 3);
    return new ModelPath(text.toString(), matches, descends);
  }

  private static void addWithDescendants(Place place, List<Place> to) {
    to.add(place);
    place.children().forEach(child -> addWithDescendants(child, to));
  }

  private static Step where(String text, Predicate<Place> test) {
    return new Step(text, place -> place.children().stream().filter(test).toList());
  }

  private static int size(Place element) {
    return Model.list(element.parent().value()).size();
  }

  /** Picks a random JSONPath step, usually one that selects a child of {@code sample}. */
  private static Step step(RandomGenerator random, Place sample) {
    List<Place> children = sample.children();
    int bound = children.size() + 2;
    long number = random.nextInt(-5, 6);
    switch (random.nextInt(12)) {
      case 0 -> {
        return where("*", child -> true);
      }
      case 1 -> {
        return where(
            "?(@>" + number + " || @ == true)",
            child ->
                child.value().equals(true)
                    || (child.value() instanceof Number own && own.doubleValue() > number));
      }
      case 2 -> {
        return where(
            "?(@.a && !(@.b))",
            child ->
                child.value() instanceof Map<?, ?> own
                    && own.containsKey("a")
                    && !own.containsKey("b"));
      }
      case 3 -> {
        return slice(
            random.nextInt(-bound, bound),
            random.nextInt(-bound, bound),
            random.nextBoolean() ? 1 : random.nextInt(-20, 20));
      }
      default -> {}
    }
    if (sample.value() instanceof List) {
      int index = random.nextInt(-bound, bound);
      return where(
          "" + index,
          child ->
              child.key() instanceof Integer own
                  && own == (index < 0 ? size(child) + index : index));
    }
    Object name =
        children.isEmpty() || random.nextInt(6) == 0
            ? Model.name(random)
            : children.get(random.nextInt(children.size())).key();
    return where(Model.text(name), child -> child.key().equals(name));
  }

  private static Step slice(int start, int end, int step) {
    return new Step(
        start + ":" + end + ":" + step,
        place -> {
          List<Place> all = place.value() instanceof List ? place.children() : List.of();
          List<Place> selected = new ArrayList<>();
          int from = start < 0 ? all.size() + start : start;
          int to = end < 0 ? all.size() + end : end;
          for (int i = Math.max(from, 0); step > 0 && i < Math.min(to, all.size()); i += step) {
            selected.add(all.get(i));
          }
          for (int i = Math.min(from, all.size() - 1);
              step < 0 && i > Math.max(to, -1);
              i += step) {
            selected.add(all.get(i));
          }
          return selected;
        });
  }
}
