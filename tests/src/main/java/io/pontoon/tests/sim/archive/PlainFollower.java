package io.pontoon.tests.sim.archive;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Watches;
import io.pontoon.node.replica.machine.Commands;
import io.pontoon.node.replica.machine.KeyExport;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.archive.restore.Replay;
import io.pontoon.ops.mirror.BatchSink;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.tests.sim.base.SimFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A mirror's follower with one keyspace. Its clock stands at 0, so that nothing expires by itself.
 */
@NullMarked
final class PlainFollower implements BatchSink, AutoCloseable {
  private static final Commands COMMANDS = new Commands(CommandTable.standard());

  /** Writes keys into a dump. */
  interface Source {
    void write(RdbWriter to) throws IOException;
  }

  private final Keyspace keyspace = new Keyspace();
  private final Execution x =
      new Execution(
          keyspace,
          new RespWriter(256),
          Limits.STANDARD,
          new Watches(),
          new BlockedCommands(),
          new Transactions());
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
  private int database;

  /** Why the follower must load a dump; null if it need not. */
  @Nullable String reset = "it is new";

  /** The commands of the last batch. */
  List<List<byte[]>> commands = List.of();

  static RdbInput dump(Source source) throws IOException {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    RdbWriter to = new RdbWriter(dump::write, RdbTarget.DEFAULT);
    source.write(to);
    to.end();
    return new RdbInput(dump.toByteArray(), 0, dump.size(), Integer.MAX_VALUE);
  }

  RdbInput dump() throws IOException {
    return dump(to -> {
      KeyExport export = new KeyExport(to, 0, 0);
      IntStream.range(0, Slots.COUNT).forEach(slot -> export.writeSlot(keyspace, slot));
    });
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    batch.write(bytes, offset, length);
  }

  @Override
  public void commit() {
    ByteBuffer in = ByteBuffer.wrap(batch.toByteArray());
    batch.reset();
    commands = new ArrayList<>();
    while (in.hasRemaining()) {
      List<byte[]> words = new ArrayList<>();
      for (int left = length(in, '*'); left > 0; left--) {
        byte[] word = new byte[length(in, '$')];
        in.get(word).getShort();
        words.add(word);
      }
      commands.add(words);
    }
    database = -1; // A batch must select its database.
    if (reset == null) {
      commands.forEach(this::execute);
    }
  }

  private static int length(ByteBuffer in, char type) {
    if (in.get() != type) {
      throw new SimFailure(MirrorWork.DIFFERS, "a batch is not in RESP");
    }
    int length = 0;
    for (byte digit = in.get(); digit != '\r'; digit = in.get()) {
      length = 10 * length + digit - '0';
    }
    in.get();
    return length;
  }

  @Override
  public void reset(String reason) {
    batch.reset();
    reset = reason;
  }

  /** Executes a command that must succeed, and returns its reply. */
  String execute(List<byte[]> words) {
    return execute(words, 0);
  }

  /** Like {@link #execute(List)}, with the clock at this time for one command. */
  String execute(List<byte[]> words, long now) {
    String name = Words.keyword(words.getFirst());
    Args args = Args.of(words.subList(1, words.size()));
    if (name.equals("SELECT")) {
      database = Integer.parseInt(args.text(0));
    }
    if (name.equals("SELECT") || name.equals("FUNCTION")) { // Routers execute these.
      return "+OK";
    }
    CommandSpec spec =
        CommandTable.standard().find(words.getFirst(), 0, name.length()).refine(args);
    Args named = new KeyNames().of(database, spec, args);
    x.args.reset(named.array());
    IntStream.range(0, named.count()).forEach(i -> x.args.add(named.offset(i), named.length(i)));
    x.reply.truncate(0);
    x.database(database);
    x.begin(spec, now, x.seed + 1);
    COMMANDS.run(x);
    keyspace.clock(0);
    String reply = new String(x.reply.toBytes(), StandardCharsets.ISO_8859_1).strip();
    if (x.hasErrorAt(0)) {
      throw new SimFailure(MirrorWork.DIFFERS, name + " " + args.text(0) + " fails: " + reply);
    }
    return reply;
  }

  /** Replaces all keys by the mirror's. */
  void load(MirrorState mirror) throws IOException {
    load(dump(mirror::dump));
  }

  void load(RdbInput dump) {
    keyspace.clear();
    Snapshots.read(dump, false, new Loader());
    reset = null;
  }

  private final class Loader implements Snapshots.Keys, ValuePieces.Sink {
    private byte[] name = {};
    private long expireAt;
    private @Nullable ValuePieces value;

    @Override
    public ValueVisitor begin(Key key, long deadline) {
      database = key.database();
      name = key.name();
      expireAt = deadline;
      value = new ValuePieces(name, this, Path.of(System.getProperty("java.io.tmpdir")));
      return value;
    }

    @Override
    public void end(Key key) {
      Objects.requireNonNull(value).end();
      if (expireAt >= 0) {
        execute(Words.of("PEXPIREAT", name, expireAt));
      }
    }

    @Override
    public void whole(byte[] payload) {
      execute(Words.of("RESTORE", name, 0, payload));
    }

    @Override
    public void first(byte[] payload) {
      whole(payload);
    }

    @Override
    public void more(List<byte[]> command, boolean isIdempotent) {
      execute(command);
    }

    @Override
    public void moreUnawaited(List<byte[]> command) {
      execute(command);
    }
  }

  record Value(ValueSummary summary, long expireAt) {}

  static Map<Key, Value> values(RdbInput dump, long cutoff) {
    Map<Key, Value> values = new LinkedHashMap<>();
    Snapshots.read(
        dump,
        false,
        new Snapshots.Keys() {
          @Override
          public ValueVisitor begin(Key key, long expireAt) {
            ValueSummary summary = new ValueSummary(cutoff);
            values.put(key, new Value(summary, expireAt));
            return summary;
          }
        });
    values
        .values()
        .removeIf(
            value -> value.summary.isAbsent() || (value.expireAt >= 0 && value.expireAt < cutoff));
    return values;
  }

  /**
   * Fails unless the keys and fields that do not expire before {@code cutoff} equal a restore's.
   */
  void checkEquals(Replay restore, long cutoff) throws IOException {
    Map<Key, Value> own = values(dump(), cutoff);
    values(dump(to -> restore.export(to, 0)), cutoff)
        .forEach((key, restored) -> {
          Value value = own.remove(key);
          if (value == null
              || value.expireAt != restored.expireAt
              || !value.summary.hasSameContent(restored.summary)) {
            throw new SimFailure(
                MirrorWork.DIFFERS,
                "the follower %s the %s %s of the restore at %s"
                    .formatted(
                        value == null ? "lacks" : "differs in",
                        restored.summary.kind(),
                        key,
                        restore.cut()));
          }
        });
    if (!own.isEmpty()) {
      throw new SimFailure(
          MirrorWork.DIFFERS, "only the follower has " + own.keySet() + " at " + restore.cut());
    }
  }

  @Override
  public void close() {
    keyspace.close();
  }
}
