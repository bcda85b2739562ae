package io.pontoon.tests.bench.everyday;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Benchmarks that share their data, which {@code setup} writes into an empty cluster. */
@NullMarked
record Scene(Consumer<Client> setup, List<Row> rows) {
  Scene(Consumer<Client> setup, Row... rows) {
    this(setup, List.of(rows));
  }

  Scene only(Pattern names) {
    return new Scene(setup, rows.stream().filter(row -> names.matcher(row.name()).find()).toList());
  }
}
