package io.pontoon.tests.bench.cost;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.script.Script;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Watches;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** One keyspace that executes commands as a lane does, and measures them. */
@NullMarked
final class CountingStore implements Stage.Server, AutoCloseable {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long NOW = 1_700_000_000_000L;
  private static final int SHOWN_MAX = 200;

  /**
   * The cost of one case.
   *
   * @param rows the command table rows of the commands that the case executed
   * @param steps the case's work, in the units that the store counts
   * @param nanos the case's processor time
   * @param silentNanos the longest processor time that passed without a progress report from the
   *     command, not counting pauses that the command announced
   */
  record Cost(Set<CommandSpec> rows, boolean isWrite, long steps, long nanos, long silentNanos) {}

  private record Encoded(CommandSpec spec, Args args) {}

  private final Keyspace keyspace;
  private final RespWriter reply = new RespWriter(64);
  private final Execution execution;
  private final Set<CommandSpec> rows = new LinkedHashSet<>();
  private long seed;
  private long heardAt;
  private long silent;

  CountingStore(long hashSeed, int clusterVersion) {
    keyspace = new Keyspace(hashSeed);
    execution =
        new Execution(
            keyspace,
            reply,
            Limits.STANDARD,
            new Watches(),
            new BlockedCommands(),
            new Transactions());
    execution.settings().entryVersion(clusterVersion);
    keyspace.effort().onProgress(_ -> heard());
  }

  private void heard() {
    long now = THREADS.getCurrentThreadCpuTime();
    silent = Math.max(silent, now - heardAt);
    heardAt = now;
  }

  /** Prepares the case's data, measures its commands, and removes the data. */
  Cost measure(Stage stage, ExpensiveInput input) {
    List<List<String>> commands = stage.prepare(input);
    rows.clear();
    Encoded encoded = commands.size() == 1 ? encode(commands.getFirst()) : transaction(commands);
    Set<CommandSpec> executed = Set.copyOf(rows);
    if (input.isConstant()) {
      run(encoded); // Warms the caches, which would dominate a command this short.
    }
    long steps = execution.work().steps();
    long began = THREADS.getCurrentThreadCpuTime();
    heardAt = began;
    silent = 0;
    run(encoded);
    heard();
    boolean isWrite = encoded.spec.isWrite();
    Cost cost =
        new Cost(executed, isWrite, execution.work().steps() - steps, heardAt - began, silent);
    requireSuccess(encoded);
    stage.cleanUp(input, isWrite);
    keyspace.memory().freePages(Integer.MAX_VALUE, _ -> true);
    return cost;
  }

  @Override
  public void executeAll(List<List<String>> commands) {
    for (List<String> command : commands) {
      Encoded encoded = encode(command);
      run(encoded);
      requireSuccess(encoded);
    }
  }

  @Override
  public String dump(String key) {
    executeAll(List.of(List.of("DUMP", key)));
    String bulk = new String(reply.array(), 0, reply.length(), ISO_8859_1);
    return bulk.substring(bulk.indexOf('\n') + 1, bulk.length() - 2);
  }

  private void run(Encoded command) {
    reply.truncate(0);
    Args args = execution.args();
    args.reset(command.args.array());
    for (int i = 0; i < command.args.count(); i++) {
      args.add(command.args.offset(i), command.args.length(i));
    }
    execution.beginBatch();
    execution.begin(command.spec, NOW, ++seed);
    COMMANDS.run(execution);
  }

  /**
   * Throws if the command failed. A script that exceeds its work budget does not count as failed,
   * because a cluster would run it in slices.
   */
  private void requireSuccess(Encoded command) {
    String head = new String(reply.array(), 0, Math.min(reply.length(), SHOWN_MAX), ISO_8859_1);
    String tail =
        new String(
            reply.array(), Math.max(0, reply.length() - SHOWN_MAX), head.length(), ISO_8859_1);
    Signal signal = Signal.of(reply.array(), 0, reply.length());
    boolean fails =
        !(signal instanceof ScriptRefusal refusal)
            ? head.startsWith("-") || (head + tail).matches("(?s).*\r\n-[A-Z]{3,} .*")
            : refusal != ScriptRefusal.OVER_BUDGET && refusal != ScriptRefusal.TOO_LONG;
    if (fails) {
      throw new IllegalStateException(command.spec.name() + " has failed: " + head.strip());
    }
  }

  private Encoded encode(List<String> words) {
    List<byte[]> bytes = new ArrayList<>();
    words.subList(1, words.size()).forEach(word -> bytes.add(word.getBytes(ISO_8859_1)));
    CommandSpec named = TABLE.find(words.getFirst());
    if (named.name().startsWith("eval")) {
      int flags = ScriptRequest.WHOLE_GROUP | ScriptRequest.VERSION_7;
      bytes.addFirst(new byte[0]);
      bytes.addFirst(ScriptRequest.header(flags, Script.sha1(bytes.get(1)), 0, ""));
      named = TABLE.internal(named.name().equals("eval") ? "run_script" : "run_script_ro");
    }
    Args args = Args.of(bytes);
    CommandSpec spec = named.isInternal() ? named : named.refine(args);
    rows.add(spec);
    return new Encoded(spec, new KeyNames().of(0, spec, args));
  }

  private Encoded transaction(List<List<String>> commands) {
    List<byte[]> words = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    boolean isWrite = false;
    for (List<String> command : commands) {
      Encoded each = encode(command);
      byte[] bytes = new byte[CommandCodec.sizeBound(each.args)];
      words.add(Arrays.copyOf(bytes, CommandCodec.write(bytes, 0, each.spec.id(), 0, each.args)));
      isWrite |= each.spec.isWrite();
      for (cursor.reset(each.spec, each.args); cursor.next(); ) {
        keys.add(each.args.bytes(cursor.index()));
      }
    }
    words.addAll(0, keys);
    words.addAll(
        0, List.of(new byte[0], Integer.toString(keys.size()).getBytes(StandardCharsets.US_ASCII)));
    CommandSpec spec = TABLE.internal(isWrite ? "exec" : "exec_ro");
    rows.add(spec);
    return new Encoded(spec, Args.of(words));
  }

  @Override
  public void close() {
    keyspace.close();
  }
}
