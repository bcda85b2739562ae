package io.pontoon.tests.variant;

import java.util.List;

/** What may go wrong with transactions, and with clients that wait. */
final class TransactionVariants {
  private static final String NODE = "node/src/main/java/io/pontoon/node/";

  private static final String ROUTER = "router/src/main/java/io/pontoon/router/";

  /** Whichever clients are the first to see a transaction that is not atomic, or not isolated. */
  static final String TORN =
      "^(a wrong sum|half a|a later write|a lost|an item|a write not once|a wrong"
          + " outcome|G[012-]|aborted read|lost append|doubled|incompatible order|internal)";

  static final String SIMULATION = "io.pontoon.tests.sim.run.SeveralKeysSimulation";

  static final String SCENARIOS = "io.pontoon.tests.sim.TransactionScenarios";

  /** One key of an MSET has its new value, and the other has not. */
  private static final String HALF = "MGET .* was: .*new";

  private TransactionVariants() {}

  static final List<Variant> ALL =
      List.of(
          Variant.of(
              "a transaction is carried out though a watched key has changed",
              NODE + "command/KeyChanges.java",
              "    if (!watches.isEmpty()) {\n",
              "    if (watches == null) {\n",
              20,
              "^a lost update:"),
          Variant.of(
                  "watched keys are lost on a snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "watches.read(loader.part(1));",
                  "loader.part(1);",
                  60,
                  "^(states differ|a lost update):")
              .under("snapshot,kill", 8),
          Variant.of(
              "who waits is served twice",
              NODE + "blocked/BlockedCommands.java",
              "    stopWaiting(command);\n    bytes += charge;",
              "    if (command.reply != null) {\n      stopWaiting(command);\n    }\n"
                  + "    bytes += charge;",
              40,
              "^(lost elements|an element twice|states differ):"));

  /** Of transactions over several groups. */
  static final List<Variant> OVER_GROUPS =
      List.of(
          Variant.of(
                  "a wait for all keys ends with one of them",
                  NODE + "command/internal/LockedKeys.java",
                  "isStrict && !keys.isEverything()",
                  "isStrict",
                  30,
                  "all keys are granted beside a holder")
              .under("none", 3),
          Variant.of(
                  "strong reads ignore locks",
                  NODE + "replica/machine/BatchExecutor.java",
                  "serveReads(batch, now, waitsForLocks);",
                  "serveReads(batch, now, false);",
                  90,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "snapshot reads ignore changed keys",
                  ROUTER + "scatter/MarkedParts.java",
                  "sink.onError(CHANGED);",
                  "sink.onReply(from, offset, length);",
                  30,
                  TORN)
              .under("clog,slow-node", 3),
          Variant.of(
                  "a part takes shared locks for its writes",
                  NODE + "command/internal/LockedKeys.java",
                  "held, true, request);",
                  "held, false, request);",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "the others commit though one group has refused",
                  ROUTER + "transaction/PrepareRound.java",
                  "asked.remove(group);",
                  "asked.remove(group); endings.commit(number, List.copyOf(asked), null, null);",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "a part is granted though a watched key has changed",
                  NODE + "command/internal/PreparedTransactions.java",
                  "if (watches.isEmpty()) {",
                  "if (watches != null) {",
                  30,
                  TORN)
              .under("none", 3),
          Variant.of(
                  "a resolver takes unknown for granted",
                  NODE + "replica/TransactionResolver.java",
                  "propose(said.id(), TransactionEnd.NEVER);",
                  "host.inquire(source, said.from(), said.answer(replica.group(), State.GRANTED));",
                  70,
                  TORN)
              .under("router-kill", 3),
          Variant.of(
                  "a resolver aborts without asking",
                  NODE + "replica/TransactionResolver.java",
                  "about.answers.containsValue(Says.ABORTED)",
                  "about.answers.isEmpty()",
                  200,
                  TORN)
              .under("router-kill,reset,kill", 3),
          Variant.of(
                  "nobody ends what a dead router has left",
                  NODE + "replica/TransactionResolver.java",
                  "        resolve(part, map);\n",
                  "",
                  60,
                  "^no answer:")
              .under("router-kill", 3),
          Variant.of(
                  "locks are left out of the snapshot",
                  NODE + "replica/machine/KeyspaceState.java",
                  "transactions.read(parts);",
                  "transactions.clear();",
                  50,
                  "^states differ:")
              .under("snapshot,kill", 3),
          Variant.of(
                  "a backup does not hold the keys",
                  ROUTER + "transaction/backup/BackupCut.java",
                  "PartHeader.HOLDS | PartHeader.ALL_KEYS",
                  "PartHeader.HOLDS",
                  100,
                  TORN)
              .under("none", 3));

  /** Each is put into the scenario that it names in the place of faults. */
  static final List<Variant> IN_SCENARIOS =
      List.of(
          Variant.of(
                  "the client is answered before the last grant",
                  ROUTER + "transaction/PrepareRound.java",
                  "owner.onGranted(group, replies);",
                  "groups().forEach(each -> owner.onGranted(each, replies)); missing = 1;"
                      + " waves.clear();",
                  10,
                  "MSETNX .* was: <:1>")
              .under("late-refusal", 0),
          Variant.of(
                  "a read passes a write that waits for a shared lock",
                  NODE + "transaction/LockTable.java",
                  "(!lock.queue.isEmpty() || !lock.takes(changes))",
                  "!lock.takes(changes)",
                  10,
                  "GET .* was: <.null>")
              .under("write-behind-shared-lock", 0),
          Variant.of(
                  "reads of different lanes count as one moment",
                  ROUTER + "cluster/ClusterClient.java",
                  "replyFrames++;",
                  "replyFrames = 1;",
                  10,
                  HALF)
              .under("write-between-parts", 0),
          Variant.of(
                  "pipelined reads of different cycles count as one moment",
                  ROUTER + "pipeline/ReadRun.java",
                  "read.moment != 0 && read.moment == changedMoment;",
                  "read.moment != 0;",
                  10,
                  "GET .* was: <.old>")
              .under("write-between-reads", 0),
          Variant.of(
                  "a read at ANY waits for a lock",
                  NODE + "replica/LocalReads.java",
                  "kind != ReadKind.LOCAL || set.isBound()",
                  "true",
                  10,
                  "ANY GET .* was: <.new>")
              .under("weak-read-meets-lock", 0),
          Variant.of(
                  "a resolver leaves out its own group",
                  NODE + "replica/TransactionResolver.java",
                  "if (!part.isGranted()) {",
                  "if (part == null) {",
                  30,
                  "^(broken|stops by itself):")
              .under("router-dies-between-grants", 0),
          Variant.of(
                  "a router aborts at its deadline without a refusal",
                  ROUTER + "transaction/PrepareRound.java",
                  "endings.resolve(",
                  "endings.abort(",
                  10,
                  HALF)
              .under("unheard-grant", 0),
          Variant.of(
                  "what is forgotten is taken for aborted",
                  NODE + "command/internal/OutcomeCommands.java",
                  "x.transactions.mayHaveForgotten(known)",
                  "known < 0",
                  10,
                  "^the outcome: ..never")
              .under("late-question", 0),
          Variant.of(
                  "a commit is forgotten by its age alone",
                  NODE + "replica/TransactionResolver.java",
                  "map.group(group) == null || about.hasEnded(group)",
                  "true",
                  10,
                  HALF)
              .under("long-outage", 0),
          Variant.of(
                  "a part names the index of its own sending",
                  ROUTER + "transaction/PrepareRound.java",
                  "Objects.requireNonNull(known.get(group))",
                  "context.link(group).knownIndex()",
                  10,
                  HALF)
              .under("late-second-part", 0),
          Variant.of(
                  "every part may wait",
                  ROUTER + "transaction/PrepareRound.java",
                  "group == known.lastKey()",
                  "true",
                  10,
                  "MSET .* was: <-BUSY")
              .under("crossing-parts", 0),
          Variant.of(
                  "a slot freezes under a lock",
                  NODE + "transaction/Transactions.java",
                  "!locks.isIdle() && locks.holdsAny(slot, rules.get())",
                  "slot < 0",
                  10,
                  HALF)
              .under("slot-leaves", 0),
          Variant.of(
                  "the sweep removes an expired key that is held",
                  NODE + "command/KeyChanges.java",
                  "return 0; // the transaction that holds the lock has seen the key",
                  "",
                  10,
                  "GET .* was: <.null>")
              .under("held-key-expires", 0),
          Variant.of(
                  "a key with a shared lock expires for readers",
                  NODE + "command/internal/LockedKeys.java",
                  "x.transactions.locks().isOnlyRead(key, offset, length)",
                  "length < 0",
                  10,
                  "GET .* was: <.null>")
              .and("return isStrict && hasDueKey(x, spec, now);", "return false;")
              .under("shared-key-expires", 0),
          Variant.of(
                  "the journal forgets an expiry",
                  NODE + "store/UndoJournal.java",
                  "NativeMemory.getLong(at + EXPIRE_AT)",
                  "Keyspace.NO_EXPIRY",
                  10,
                  "PERSIST .* was: <:0>")
              .under("tried-key-expires", 0),
          Variant.of(
                  "a commit is no change for an EXEC that waits",
                  NODE + "command/internal/PreparedTransactions.java",
                  "x.events.invalidateInTrial(isTried);",
                  "x.changes.beginTrial(); x.events.invalidateInTrial(isTried);",
                  10,
                  "EXEC .* was: <..OK")
              .under("change-while-exec-waits", 0),
          Variant.of(
                  "a WATCH whose keys were split is rejected",
                  ROUTER + "dispatch/PathChooser.java",
                  "? Fixed.SPLIT\n",
                  "? Fixed.CROSS_SLOT\n",
                  10,
                  "WATCH .* was: <-")
              .under("watched-keys-split", 0),
          Variant.of(
                  "a late reply is kept only until it is sent",
                  NODE + "blocked/BlockedCommands.java",
                  "List<Command> taken = replied;",
                  "List<Command> taken = replied; taken.forEach(this::remove);",
                  10,
                  "BLPOP .* was: .*y.>")
              .under("lost-late-reply", 0),
          Variant.of(
                  "a command whose reply is claimed is carried out again",
                  NODE + "command/internal/BlockingCommands.java",
                  "withId(command.id(), command.told())",
                  "withId(command.id(), new Signal.Resend().reply())",
                  10,
                  "BLPOP .* was: .*y.>")
              .under("lost-late-reply", 0),
          Variant.of(
                  "XREADGROUP shares its streams",
                  ROUTER + "transaction/PrepareRound.java",
                  "flags |= PartHeader.EXCLUSIVE;",
                  "",
                  10,
                  "XREADGROUP .* was: .*1-1")
              .under("two-consumers", 0),
          Variant.of(
                  "a script ignores the lock of an undeclared key",
                  NODE + "command/internal/AppliedScript.java",
                  "isOwned && locks.isIdle()",
                  "isOwned",
                  10,
                  "EVAL .* was: <:2>")
              .under("script-meets-lock", 0),
          Variant.of(
                  "a script takes a key of a frozen slot",
                  NODE + "migration/SlotOwnership.java",
                  "return serves(slot)\n",
                  "return states[slot] != ABSENT\n",
                  10,
                  "GET .* was: <.1>")
              .under("script-meets-frozen-slot", 0),
          Variant.of(
                  "an aborted long script is not undone",
                  NODE + "command/internal/OpenTransaction.java",
                  "endSuspended(commit)",
                  "endSuspended(true)",
                  10,
                  "GET .* expected: <.0>")
              .under("killed-long-script", 0),
          Variant.of(
                  "a weak read sees a long script's uncommitted write",
                  NODE + "replica/machine/BatchExecutor.java",
                  "locks || transactions.open() != null",
                  "locks",
                  10,
                  "ANY GET .* expected: <.0>")
              .under("killed-long-script", 0),
          Variant.of(
                  "a snapshot begins in the middle of a long script",
                  NODE + "replica/machine/KeyspaceStateMachine.java",
                  "return transactions.open() == null;",
                  "return true;",
                  10,
                  "GET .* expected: <.0>")
              .under("killed-long-script", 0),
          Variant.of(
                  "an undone script publishes",
                  NODE + "command/internal/ScriptScope.java",
                  "x.events.rollBack(events);",
                  "",
                  10,
                  "^a reply too many")
              .under("stopped-script-publishes", 0));
}
