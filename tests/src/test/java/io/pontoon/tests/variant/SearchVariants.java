package io.pontoon.tests.variant;

import java.util.List;

/** Mutation variants for queries, and for documents and filters in transactions and replicas. */
final class SearchVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.SearchSimulation";

  private static final String SEARCH = "node/src/main/java/io/pontoon/node/replica/search/";
  private static final String COMMAND = "node/src/main/java/io/pontoon/node/command/";
  private static final String WRONG_RESULT = "a (missed document|wrong document|wrong total)";

  private SearchVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a query does not wait for prepared transactions",
                  SEARCH + "QueriedGroup.java",
                  "if (!prepared.isEmpty()) {",
                  "if (false) {",
                  20,
                  WRONG_RESULT)
              .under("none", 4),
          Variant.of(
                  "the keys of a slot that has arrived are not indexed",
                  SEARCH + "GroupIndexes.java",
                  "backfill.onPiece(piece, before);",
                  "",
                  20,
                  WRONG_RESULT)
              .under("slots", 6),
          Variant.of(
                  "a group does not name the slots that it has left out",
                  SEARCH + "QueriedGroup.java",
                  "refused.or(redirected);",
                  "",
                  40,
                  WRONG_RESULT)
              .under("slots", 6),
          Variant.of(
                  "an edit of a page in place is not undone",
                  "node/src/main/java/io/pontoon/node/store/EntryWriter.java",
                  "leaving(entry, placedSlot, placedHash, from, count);",
                  """
                  UndoJournal open = journal;
                  journal = placedSlot < Slots.COUNT ? open : null;
                  leaving(entry, placedSlot, placedHash, from, count);
                  journal = open;
                  """,
                  20,
                  "in the documents|only one filter")
              .under("none", 3),
          Variant.of(
                  "an edit of a document is not undone",
                  "node/src/main/java/io/pontoon/node/store/json/DocumentPages.java",
                  "pages.put(toSlot, toId, each.getKey(), bytes, bytes.length);",
"""
long old = pages.find(toSlot, toId, each.getKey());
if (old == Keyspace.ABSENT || to.valueLength(old) != bytes.length) {
  pages.put(toSlot, toId, each.getKey(), bytes, bytes.length);
} else {
  io.pontoon.node.store.memory.NativeMemory.copyIn(
      bytes, 0, to.valueAddress(old), bytes.length);
}
""",
                  20,
                  "in the documents")
              .under("none", 3),
          Variant.of(
                  "the bits of a filter are not undone",
                  COMMAND + "type/SparsePages.java",
                  "pages.writable(entries[place])",
                  "entries[place]",
                  40,
                  "only one filter")
              .under("none", 3),
          Variant.of(
                  "replicas give a document's pages different IDs",
                  COMMAND + "json/JsonWrites.java",
                  "call.x.seed",
                  "System.identityHashCode(call.x)",
                  10,
                  "^states differ")
              .under("none", 2),
          Variant.of(
                  "replicas give a filter's pages different IDs",
                  COMMAND + "type/SparsePages.java",
                  "pages.freeId(slot, x.seed)",
                  "pages.freeId(slot, System.identityHashCode(x))",
                  10,
                  "^states differ")
              .under("none", 2));
}
