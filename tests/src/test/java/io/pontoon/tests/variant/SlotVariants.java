package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong while slots move from group to group. */
final class SlotVariants {
  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTE = "router/src/main/java/io/pontoon/router/cluster/";
  private static final String SEEN =
      "^(stale|lost|duplicated|unexplained|states differ|no steady map|no answer):";

  private SlotVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "the last piece of a slot leaves before it is frozen",
                  NODE + "migration/SlotCopy.java",
                  "boolean last = isFrozen() && isScanned()",
                  "boolean last = isScanned()",
                  20,
                  SEEN)
              .and("        || isFrozen()\n", "        || allNamed\n")
              .under("slots", 8),
          Variant.of(
                  "what is written while a slot is copied is not sent again",
                  NODE + "migration/SlotCopy.java",
                  "if (todo.add(key) || wasBegun) {",
                  "if (wasBegun) {",
                  40,
                  SEEN)
              .under("slots", 8),
          Variant.of(
                  "commands are carried out wherever their slot is",
                  NODE + "replica/machine/BatchExecutor.java",
                  ": isRedirectedIfStale(spec, flags, redirected || checksSlots)",
                  ": (redirected && isRedirected(spec, flags))",
                  50,
                  SEEN)
              .under("slots", 8),
          Variant.of(
                  "which slots are here is lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "slots.table().read(ByteBuffer.wrap(loader.part(0)));",
                  "loader.part(0);",
                  30,
                  SEEN)
              .under("slots,snapshot,kill", 8),
          Variant.of(
                  "a slot is taken with its first piece",
                  NODE + "migration/SlotStateMachine.java",
                  "    if (piece.last()) {\n      table.take(slot);\n",
                  "    if (piece.number() == 0) {\n      table.take(slot);\n",
                  20,
                  SEEN)
              .under("slots", 8),
          Variant.of(
                  "a slot is forgotten before the map shows it elsewhere",
                  NODE + "replica/SlotMigrations.java",
                  "if (map.epoch() >= leaving.move() && (shown == null || shown.id() !="
                      + " leaving.move())) {",
                  "if (map.epoch() >= leaving.move()) {",
                  30,
                  SEEN)
              .under("slots,kill", 10),
          Variant.of(
                  "a router goes on in a session that its group has closed",
                  ROUTE + "group/MovedCommands.java",
                  "      groupSession.begin();\n    }\n    for (MovedCommand",
                  "    }\n    for (MovedCommand",
                  50,
                  SEEN)
              .under("slots", 8));
}
