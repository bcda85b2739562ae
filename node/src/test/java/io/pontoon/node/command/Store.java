package io.pontoon.node.command;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandReplies;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.KeyspaceChecks;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.transaction.Transactions;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * One keyspace with its commands, called as a client would call it; the test says what time it is.
 */
public final class Store implements AutoCloseable {
  public static final CommandTable TABLE = CommandTable.standard();
  private static final Commands COMMANDS = new Commands(TABLE);
  private static final CommandReplies ABOUT_COMMANDS = new CommandReplies(TABLE);

  /** The tier of new stores on the threads of {@link ColdSuitesTest}; elsewhere null. */
  static final ThreadLocal<ColdTier> TIER = new ThreadLocal<>();

  public final Keyspace keyspace;
  public long now = 1_700_000_000_000L;
  long seed = 42;
  public boolean resp3;

  private final RespWriter reply = new RespWriter(64);
  private final Execution execution;

  public Store() {
    this(new Limits(1 << 20, 1 << 20, 4 << 20));
  }

  public Store(Limits limits) {
    this(limits, new Keyspace());
    keyspace.useTier(TIER.get());
  }

  Store(Limits limits, Keyspace keyspace) {
    this.keyspace = keyspace;
    execution =
        new Execution(
            keyspace, reply, limits, new Watches(), new BlockedCommands(), new Transactions());
  }

  /** From now on all keyspace events are kept in the buffer that is returned. */
  EventBuffer recordEvents() {
    return recordEvents("");
  }

  /** The same with further classes of {@code notify-keyspace-events}. */
  EventBuffer recordEvents(String classes) {
    execution.events(
        EventBuffer.recording(
            ClusterSettings.DEFAULTS.with(Map.of("notify-keyspace-events", classes))));
    return execution.events;
  }

  /** Commands execute as in a log entry of cluster version 5. */
  void atClusterVersion5() {
    execution.settings().extendedCommands(false);
    execution.settings().followsVersion10(false);
  }

  /** Commands execute as in a log entry of cluster version 7. */
  public void atClusterVersion7() {
    execution.settings().moduleTypes(false);
    execution.settings().followsVersion10(false);
  }

  /** Commands execute as in a log entry of this cluster version. */
  public void atClusterVersion(int version) {
    execution.settings().entryVersion(version);
  }

  /** What a sweep does that names the key. */
  void sweep(String key) {
    execution.at(now, seed);
    execution.changes.removeExpired(
        key.getBytes(StandardCharsets.ISO_8859_1), 0, key.length(), 100);
  }

  public BlockedCommands blocked() {
    return execution.blocked;
  }

  /** Carries out what has waited for the keys that the last command has changed. */
  public void wake() {
    COMMANDS.wake(execution);
  }

  /** Evicts a key and carries out what has waited for it. */
  void evict(String key) {
    byte[] name = key.getBytes(StandardCharsets.ISO_8859_1);
    execution.changes.evict(name, 0, name.length);
    wake();
  }

  /** The reply as text, line ends shown as spaces. */
  public String run(String... words) {
    byte[][] bytes =
        Arrays.stream(words)
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new);
    return new String(runRaw(bytes), StandardCharsets.ISO_8859_1).replace("\r\n", " ").strip();
  }

  /** As {@link #run}, for one slice of a plain read. Returns null if the read needs another. */
  public String runSlice(Execution.Slicing slicing, String... words) {
    execution.slicing(slicing);
    String text = run(words);
    execution.slicing(Execution.Slicing.NONE);
    return Signal.of(reply.toBytes()) instanceof Signal.NotTried ? null : text;
  }

  /** Runs a command as a call of a transaction that a router has planned. */
  byte[] runPlanned(String... words) {
    reply.truncate(0);
    fill(
        execution.args(),
        Arrays.stream(words)
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new));
    execution.begin(TABLE.find(words[0]), now, seed++);
    execution.script.markPlanned();
    COMMANDS.run(execution);
    return reply.toBytes();
  }

  public byte[] runRaw(byte[]... words) {
    reply.truncate(0);
    reply.protocol(resp3);
    Args args = execution.args();
    fill(args, words);
    CommandSpec named = TABLE.find(words[0], 0, words[0].length);
    CommandSpec spec = named == null ? null : named.refine(args);
    if (named == null) {
      reply.error(CommandErrors.unknownCommand(words[0], 0, words[0].length, args));
    } else if (spec == null) {
      reply.error(CommandErrors.unknownSubcommand(named, args));
    } else if (!spec.accepts(args.count())) {
      reply.error(CommandErrors.wrongArity(spec));
    } else if (CommandReplies.answers(spec)) {
      ABOUT_COMMANDS.reply(spec, args, reply);
    } else {
      execution.begin(spec, now, seed++);
      COMMANDS.run(execution);
    }
    return reply.toBytes();
  }

  /** Runs a row as it comes out of the log: nobody has looked at the arguments. */
  public byte[] runUnchecked(CommandSpec spec, byte[]... args) {
    byte[][] words = new byte[args.length + 1][];
    words[0] = new byte[0];
    System.arraycopy(args, 0, words, 1, args.length);
    reply.truncate(0);
    reply.protocol(resp3);
    fill(execution.args(), words);
    execution.begin(spec, now, seed++);
    COMMANDS.run(execution);
    return reply.toBytes();
  }

  private static void fill(Args args, byte[][] words) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 1; i < words.length; i++) {
      all.writeBytes(words[i]);
    }
    args.reset(all.toByteArray());
    int at = 0;
    for (int i = 1; i < words.length; i++) {
      args.add(at, words[i].length);
      at += words[i].length;
    }
  }

  /** Every test that closes its store ends with the structural check. */
  @Override
  public void close() {
    KeyspaceChecks.checkAndClose(keyspace);
  }

  /** Everything the keyspace holds, to compare. */
  public Map<String, String> content() {
    Map<String, String> content = new TreeMap<>();
    long cursor = 0;
    do {
      cursor =
          keyspace
              .walk()
              .scan(
                  cursor,
                  100,
                  entry -> {
                    byte[] key = new byte[keyspace.keyLength(entry)];
                    keyspace.readKey(entry, key, 0);
                    byte[] value = new byte[keyspace.valueLength(entry)];
                    keyspace.readValue(entry, 0, value, 0, value.length);
                    content.put(
                        new String(key, StandardCharsets.ISO_8859_1),
                        keyspace.expiry().expireAt(entry)
                            + " "
                            + new String(value, StandardCharsets.ISO_8859_1));
                  });
    } while (cursor != 0);
    return content;
  }
}
