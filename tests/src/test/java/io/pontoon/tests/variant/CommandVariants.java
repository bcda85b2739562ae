package io.pontoon.tests.variant;

import java.util.List;

/**
 * Mutation variants that give wrong results for commands over several groups. Only a replay on a
 * single keyspace detects them.
 */
final class CommandVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.CommandSimulation";

  private static final String INTERNAL = "node/src/main/java/io/pontoon/node/command/internal/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";
  private static final String NO_ORDER = "^(no serial order|commands out of order)";

  private CommandVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a value loses its TTL on its way to another group",
                  INTERNAL + "ValueCommands.java",
                  "long dueAt = ByteBuffer.wrap(own).getLong(Integer.BYTES);",
                  "long dueAt = Keyspace.NO_EXPIRY;",
                  60,
                  NO_ORDER)
              .under("none", 5),
          Variant.of(
                  "SORT does not fetch the keys of its patterns",
                  INTERNAL + "ValueCommands.java",
                  "if (!fetched.missing().isEmpty()) {",
                  "if (fetched.missing() == null) {",
                  60,
                  NO_ORDER)
              .under("none", 5),
          Variant.of(
                  "a plan is committed though its replies have changed",
                  INTERNAL + "PlannedCommands.java",
                  "return !conditions.allows(index,",
                  "return x.reply.array()[at] == '-' && !conditions.allows(index,",
                  60,
                  NO_ORDER)
              .under("none", 5),
          Variant.of(
                  "an element that moves between groups is pushed to the other end",
                  ROUTER + "transaction/transfer/ElementPlan.java",
                  "? \"rpush\" : \"lpush\";",
                  "? \"lpush\" : \"rpush\";",
                  60,
                  NO_ORDER)
              .under("none", 5),
          Variant.of(
                  "EXEC returns nil although no watched key has changed",
                  INTERNAL + "TransactionCommands.java",
                  "return x.watches.end(watch) && isWhole;",
                  "return x.watches.end(watch) && isWhole && watch % 2 == 0;",
                  60,
                  NO_ORDER)
              .under("none", 5),
          Variant.of(
                  "MSETNX over several groups ignores an existing key",
                  ROUTER + "transaction/ClientTransaction.java",
                  "? PartHeader.NEW_KEYS : 0",
                  "? 0 : 0",
                  120,
                  NO_ORDER)
              .under("none", 5));
}
