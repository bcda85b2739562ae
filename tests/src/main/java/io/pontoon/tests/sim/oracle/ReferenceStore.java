package io.pontoon.tests.sim.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.Calls;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.link.LinkedCommands;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Watches;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.tests.sim.Structure;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.ReplyReader;
import io.pontoon.tests.sim.base.SimRandom;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One keyspace with the node's command code: no groups, log, locks or router, and no clock. */
@NullMarked
final class ReferenceStore implements AutoCloseable {
  /** A value that is stored in pages. {@code isTrimmed} is true if it has lost its first pages. */
  record PagedValue(ValueType type, boolean isTrimmed) {}

  private static final Commands COMMANDS = new Commands(CommandTable.standard());
  private static final CommandSpec SERIES_LINKS = CommandTable.standard().internal("series_links");

  private final Keyspace keyspace = new Keyspace();
  private final RespWriter reply = new RespWriter(256);
  private final ReplyReader reader = new ReplyReader();
  private final Watches watches = new Watches();
  private final Execution execution =
      new Execution(
          keyspace, reply, Limits.STANDARD, watches, new BlockedCommands(), new Transactions());

  private BiConsumer<Call, Reply> onReply = (_, _) -> {};
  private long seed;

  /**
   * Sets the random seeds of the next commands. Each command gets a different seed, as in a
   * cluster. The same {@code number} gives the same seeds again, so that replaying the same
   * commands stores the same bytes.
   */
  void seed(int number) {
    seed = (long) number << Integer.SIZE;
  }

  /** Sets the listener that receives all later replies. */
  void onReply(BiConsumer<Call, Reply> listener) {
    onReply = listener;
  }

  /** Sets the cluster version whose rules later commands follow. */
  void clusterVersion(int version) {
    execution.settings().entryVersion(version);
  }

  void announce(RedisVersion version) {
    execution.settings().redisVersion(version);
  }

  Reply execute(int database, String... words) {
    return execute(Call.of(database, words));
  }

  Reply execute(Call call) {
    return execute(call, null);
  }

  /**
   * Executes a command, which never blocks.
   *
   * @param wokenBy the only key that a blocking pop looks at; null for all its keys
   */
  Reply execute(Call call, @Nullable String wokenBy) {
    run(call, wokenBy);
    reader.feed(reply.toBytes());
    Reply result = reader.next();
    onReply.accept(call, result);
    return result;
  }

  /** Executes a command for a client of RESP3, and returns whether its reply is not an error. */
  boolean succeedsInResp3(Call call) {
    reply.protocol(true);
    run(call);
    reply.protocol(false);
    return reply.array()[0] != '-';
  }

  /** Executes a command whose reply is of no interest. */
  void run(Call call) {
    run(call, null);
  }

  /** A hash of the compaction rules of this call's key, which a dump omits. */
  int hashOfLinks(Call ofKey) {
    begin(SERIES_LINKS, ofKey.args(), ofKey.database());
    COMMANDS.run(execution);
    return Arrays.hashCode(reply.toBytes());
  }

  private void run(Call call, @Nullable String wokenBy) {
    if (LinkedCommands.mayReach(call.row(), call.args())) {
      runLinked(call);
      return;
    }
    begin(call.row(), call.args(), call.database());
    if (wokenBy != null) {
      byte[] name = Database.named(call.database(), wokenBy.getBytes(ISO_8859_1));
      execution.blocking.wokenBy(ByteBuffer.wrap(name));
    }
    COMMANDS.run(execution);
  }

  private void runLinked(Call call) {
    Calls calls =
        (row, args, _, then) -> {
          begin(row, args, call.database());
          execution.script.markPlanned();
          COMMANDS.run(execution);
          then.accept(reply.toBytes());
        };
    Consumer<byte[]> done =
        whole -> {
          reply.truncate(0);
          reply.raw(whole);
        };
    LinkedCommands.run(calls, call.row(), call.args(), true, done);
  }

  private void begin(CommandSpec row, Args given, int database) {
    reply.truncate(0);
    Args args = execution.args();
    args.reset(given.array());
    for (int i = 0; i < given.count(); i++) {
      args.add(given.offset(i), given.length(i));
    }
    execution.database(database);
    execution.beginBatch();
    execution.begin(row, Lifetimes.NOW, SimRandom.mix(++seed));
    execution.script.reachAllKeys();
  }

  /** Begins a WATCH of these keys, given in their stored form. */
  void watch(int id, Collection<String> storedKeys) {
    watches.begin(id);
    storedKeys.forEach(key -> watches.add(id, key.getBytes(ISO_8859_1), 0, key.length()));
  }

  /** Ends a watch, and returns whether none of its keys has changed. */
  boolean endWatch(int id) {
    return watches.end(id);
  }

  void endWatches() {
    watches.trimTo(0);
  }

  /** Returns null unless the key has a value that is stored in pages. */
  @Nullable PagedValue pagedValue(int database, String name) {
    byte[] key = Database.named(database, name.getBytes(ISO_8859_1));
    long entry = keyspace.find(key, 0, key.length, Lifetimes.NOW);
    if (entry == Keyspace.ABSENT || !Pages.isPaged(keyspace, entry)) {
      return null;
    }
    long id = NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID);
    int slot = keyspace.rules().slot(key);
    Pages pages = keyspace.writer().pages();
    return new PagedValue(
        keyspace.type(entry),
        pages.find(slot, id, 0) == Keyspace.ABSENT && pages.find(slot, id, 1) == Keyspace.ABSENT);
  }

  /**
   * Frees the pages of deleted values, as a node's housekeeping does. Replays reuse the same seeds,
   * and so draw the same page IDs. Without this call, each new value's ID would collide with the
   * pages that earlier replays have left.
   */
  void freePages() {
    keyspace.memory().freePages(Integer.MAX_VALUE, _ -> true);
  }

  /** The bytes that keys and pages take, including the pages of deleted values. */
  long storedBytes() {
    return keyspace.memory().cellBytes();
  }

  void checkStructure(Supplier<String> place) {
    Structure.check(keyspace, place);
  }

  int hashOfWatches() {
    return Arrays.hashCode(watches.write());
  }

  @Override
  public void close() {
    keyspace.close();
  }
}
