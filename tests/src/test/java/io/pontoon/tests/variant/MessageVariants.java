package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with messages, keyspace events and invalidations. */
final class MessageVariants {
  static final String SIMULATION = "io.pontoon.tests.sim.run.MessageSimulation";

  private static final String NODE = "node/src/main/java/io/pontoon/node/";
  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";

  private MessageVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
                  "a loop takes notices that it has had",
                  ROUTER + "message/MailboxReader.java",
                  "position++ == received",
                  "position++ <= received",
                  60,
                  "^(a message twice|a lost message):")
              .under("reply-duplication", 6),
          Variant.of(
                  "subscriptions stay behind when their slot moves",
                  NODE + "migration/SlotCopy.java",
                  "slots.mailboxes().handOver(move.slot(), !sendsSubscriptions)",
                  "new byte[0]",
                  60,
                  "^(a lost message):")
              .under("slots", 6),
          Variant.of(
                  "a slot's next group is read before its former one",
                  ROUTER + "message/Inbox.java",
                  ".delivered() < slot.position()",
                  ".delivered() < 0",
                  400,
                  "^(messages out of order|a lost message):")
              .under("slots,clog,command-loss", 6),
          Variant.of(
                  "mailboxes are lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "mailboxes.read(loader.part(5));",
                  "loader.part(5);",
                  60,
                  "^(states differ|a subscriber is disconnected):")
              .under("snapshot,kill", 6),
          Variant.of(
                  "a message does not wait for the write before it",
                  ROUTER + "command/pubsub/PubSubCommands.java",
                  "pipelines.add(new Publish(request, kind));",
                  "send(request, kind, reply);",
                  60,
                  "^(a message before its write):")
              .under("kill,slow-disk", 6),
          Variant.of(
                  "an invalidation overtakes the reply that it is about",
                  ROUTER + "request/ClientTracking.java",
                  "reading.containsKey(key)",
                  "key == null",
                  60,
                  "^(a stale cache):")
              .under("clog,slow-node", 6),
          Variant.of(
                  "tracked keys are read at any replica",
                  ROUTER + "read/Consistency.java",
                  "level == Level.ANY ? STRONG",
                  "level == null ? STRONG",
                  60,
                  "^(a stale cache):")
              .under("slow-disk,slow-node", 6));
}
