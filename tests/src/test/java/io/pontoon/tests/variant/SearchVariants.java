package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with queries, and with documents in transactions. */
final class SearchVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.SearchSimulation";

  private static final String SEARCH = "node/src/main/java/io/pontoon/node/replica/search/";
  private static final String WRONG_RESULT = "a (missed document|wrong document|wrong total)";

  private SearchVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a query does not wait for prepared transactions",
                  SEARCH + "RunningQuery.java",
                  "if (!prepared.isEmpty()) {",
                  "if (false) {",
                  20,
                  WRONG_RESULT)
              .under("none", 4),
          Variant.of(
                  "the keys of a slot that has arrived are not indexed",
                  SEARCH + "GroupIndexes.java",
                  "indexes.values().forEach(index -> index.arrived(slot));",
                  "",
                  20,
                  WRONG_RESULT)
              .under("slots", 6),
          Variant.of(
                  "a group does not name the slots that it has left out",
                  SEARCH + "RunningQuery.java",
                  "refused = others.toByteArray();",
                  "",
                  40,
                  WRONG_RESULT)
              .under("slots", 6),
          Variant.of(
                  "an edit of a page in place is not undone",
                  "node/src/main/java/io/pontoon/node/store/EntryWriter.java",
                  "} else if (journal != null) {",
                  "} else if (journal != null && slot < Slots.COUNT) {",
                  20,
                  "in the documents|only one filter")
              .under("none", 3));
}
