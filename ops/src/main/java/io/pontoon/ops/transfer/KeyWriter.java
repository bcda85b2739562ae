package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Writes the keys of a dump to Pontoon. A short value is one RESTORE; of a long one that is the
 * first piece, and the others come by ordinary commands, so that no value is ever in memory as a
 * whole.
 */
final class KeyWriter implements RdbReader.Content, ValueVisitor {
  /** A piece is sent when it is so long: short enough that others need not wait for it. */
  private static final int PIECE = 128 << 10;

  /** A string that is longer is appended to, piece by piece. */
  private static final int STRING_PIECE = 8 << 20;

  /** How often something is tried again that the cluster may have done or not. */
  private static final int TRIES = 10;

  private static final String THERE = "keys that are there already; --replace overwrites them";

  private static final byte[] RESTORE = CommandBytes.utf8("RESTORE");
  private static final byte[] ABSTTL = CommandBytes.utf8("ABSTTL");
  private static final byte[] REPLACE = CommandBytes.utf8("REPLACE");

  private final RdbInput in;
  private final List<Pipeline> pipelines;
  private final boolean replaces;
  private final TransferReport report;
  private final Clock clock;
  private final Queue<Undecided> undecided = new ConcurrentLinkedQueue<>();
  private final Queue<Part> undecidedParts = new ConcurrentLinkedQueue<>();
  private final CommandBytes command = new CommandBytes();
  private ValueWriter value = new ValueWriter(4096);

  // The key that is being written.
  private long database;
  private byte[] key;
  private long expireAt;
  private Pipeline to;
  private boolean isIgnored;
  private String type;
  private long tooLongBefore;

  /** Elements of the first piece, or words of a later one. */
  private int count;

  /** What adds elements; null while the first piece is made. */
  private String adds;

  private final CommandBytes words = new CommandBytes();

  KeyWriter(
      RdbInput in, List<Pipeline> pipelines, boolean replaces, TransferReport report, Clock clock) {
    this.in = in;
    this.pipelines = pipelines;
    this.replaces = replaces;
    this.report = report;
    this.clock = clock;
  }

  @Override
  public ValueVisitor keyBegins(long database, byte[] key, long expireAt) {
    this.database = database;
    this.key = key;
    this.expireAt = expireAt;
    to = pipelines.get(Math.floorMod(Arrays.hashCode(key), pipelines.size()));
    isIgnored = database >= Database.COUNT;
    type = null;
    adds = null;
    count = 0;
    tooLongBefore = in.tooLong();
    if (isIgnored) {
      report.notTaken("keys of databases above 15: there are none here", name());
    } else {
      to.select(database);
    }
    return this;
  }

  private String name() {
    return new String(key, StandardCharsets.UTF_8);
  }

  @Override
  public void untold(String what) {
    ignore(what);
  }

  private void ignore(String why) {
    if (!isIgnored) {
      report.notTaken(why, name());
    }
    isIgnored = true;
  }

  @Override
  public void function(byte[] code) {
    CommandBytes load = command(replaces ? 4 : 3).add("FUNCTION").add("LOAD");
    Reply reply = pipelines.getFirst().ask((replaces ? load.add(REPLACE) : load).add(code));
    if (reply.isError()) {
      report.notTaken("libraries of functions", reply.utf8());
    }
  }

  @Override
  public void keyEnds() {
    if (in.tooLong() > tooLongBefore) {
      ignore("values with a string longer than 64 MiB");
      if (adds != null) {
        to.send(command(2).add("DEL").add(key), reply -> {});
      }
    }
    if (isIgnored || type == null) {
      return; // an empty collection, as some versions have left behind
    }
    if (adds == null) {
      sendWhole();
      return;
    }
    if (count > 0) {
      sendPiece();
    }
    if (expireAt >= 0) {
      String time = Long.toString(expireAt);
      sendPart(new CommandBytes().begin(3).add("PEXPIREAT").add(key).add(time), true);
    }
    report.taken(type);
  }

  private CommandBytes command(int count) {
    command.clear();
    return command.begin(count);
  }

  /** The command that gives the key what was gathered; it alone is enough for a short value. */
  private List<byte[]> restore(long expiry) {
    if (value.array()[0] != ValueForm.STRING) {
      value.count(count);
    }
    value.end();
    byte[] ttl = CommandBytes.utf8(expiry < 0 ? "0" : Long.toString(Math.max(1, expiry)));
    byte[] payload = Arrays.copyOf(value.array(), value.length());
    if (value.array().length > 2 * PIECE) {
      value = new ValueWriter(4096);
    }
    return List.of(RESTORE, key, ttl, payload, ABSTTL);
  }

  private CommandBytes mayReplace(List<byte[]> restore) {
    List<byte[]> words = new ArrayList<>(restore);
    if (replaces) {
      words.add(REPLACE);
    }
    return CommandBytes.of(command, words);
  }

  /** A key that the cluster may have taken or not; it is tried again. */
  private record Undecided(
      Pipeline to, long database, List<byte[]> restore, String name, String type) {}

  /** The same of a later piece that may be written twice. */
  private record Part(Pipeline to, long database, CommandBytes command, String name) {}

  private void sendWhole() {
    List<byte[]> restore = restore(expireAt);
    boolean isOver = expireAt >= 0 && expireAt <= clock.wallMillis();
    Undecided whole = new Undecided(to, database, restore, name(), type);
    to.send(
        mayReplace(restore),
        reply -> {
          if (isUndecided(reply)) {
            undecided.add(whole);
          } else if (!isRefused(whole.name, reply)) {
            count(whole.type, isOver);
          }
        });
  }

  private void count(String its, boolean isOver) {
    if (isOver) {
      report.expired();
    } else {
      report.taken(its);
    }
  }

  private static boolean isUndecided(Reply reply) {
    return reply.isError() && reply.utf8().startsWith("INDETERMINATE");
  }

  /** Waits until every key is written, and tries again where it is not known. */
  void finish() {
    pipelines.forEach(Pipeline::await);
    for (Part part = undecidedParts.poll(); part != null; part = undecidedParts.poll()) {
      part.to.select(part.database);
      Reply reply = part.to.ask(part.command);
      for (int i = 0; i < TRIES && isUndecided(reply); i++) {
        reply = part.to.ask(part.command);
      }
      isRefused(part.name, reply);
    }
    for (Undecided key = undecided.poll(); key != null; key = undecided.poll()) {
      key.to.select(key.database);
      if (!isRefused(key.name, restore(key.to, key.restore, true))) {
        report.taken(key.type);
      }
    }
  }

  /**
   * Sends it until the cluster knows what became of it.
   *
   * @param mayBeDone whether it was sent before
   */
  private Reply restore(Pipeline to, List<byte[]> restore, boolean mayBeDone) {
    Reply reply = to.ask(mayReplace(restore));
    boolean mayBeThere = mayBeDone;
    for (int i = 0; i < TRIES && isUndecided(reply); i++) {
      mayBeThere = true;
      reply = to.ask(mayReplace(restore));
    }
    if (mayBeThere && isBusy(reply)) {
      Reply there = to.ask(command(2).add("DUMP").add(restore.get(1)));
      Reply wanted = Reply.of('$', restore.get(3));
      return ValueSummary.of(there).isAlike(ValueSummary.of(wanted)) ? there : reply;
    }
    return reply;
  }

  private static boolean isBusy(Reply reply) {
    return reply.isError() && reply.utf8().startsWith("BUSYKEY");
  }

  private boolean isRefused(String name, Reply reply) {
    if (reply.isError()) {
      report.notTaken(isBusy(reply) ? THERE : "keys, since Pontoon answers: " + reply.utf8(), name);
    }
    return reply.isError();
  }

  private void begin(String its, int form) {
    if (type == null) {
      type = its;
      value.begin(form);
    }
  }

  /** An element is written; if the piece is long enough it is sent. */
  private void ended(String command, int more) {
    count += more;
    if (adds != null && words.length() > PIECE) {
      sendPiece();
    } else if (adds == null && value.length() > PIECE) {
      sendFirstPiece(command);
    }
  }

  private void sendFirstPiece(String command) {
    isIgnored = isRefused(name(), restore(to, restore(-1), false));
    adds = command;
    count = 0;
    words.clear();
  }

  private void sendPiece() {
    CommandBytes piece = new CommandBytes().begin(2 + count).add(adds).add(key);
    piece.addAll(words);
    sendPart(piece, !adds.equals("RPUSH") && !adds.equals("APPEND"));
    words.clear();
    count = 0;
  }

  private void sendPart(CommandBytes bytes, boolean mayBeTwice) {
    Part part = new Part(to, database, bytes, name());
    to.send(
        bytes,
        reply -> {
          if (mayBeTwice && isUndecided(reply)) {
            undecidedParts.add(part);
          } else {
            isRefused(part.name, reply);
          }
        });
  }

  @Override
  public void string(byte[] string) {
    if (isIgnored) {
      return;
    }
    begin("string", ValueForm.STRING);
    int first = Math.min(string.length, STRING_PIECE);
    value.string(string, 0, first);
    if (first == string.length) {
      return;
    }
    sendFirstPiece("APPEND");
    for (int at = first; at < string.length && !isIgnored; at += STRING_PIECE) {
      words.add(string, at, Math.min(STRING_PIECE, string.length - at));
      count = 1;
      sendPiece();
    }
  }

  private void word(byte[] word) {
    if (adds == null) {
      value.string(word, 0, word.length);
    } else {
      words.add(word);
    }
  }

  @Override
  public void element(byte[] element) {
    if (!isIgnored) {
      begin("list", ValueForm.LIST);
      word(element);
      ended("RPUSH", 1);
    }
  }

  @Override
  public void member(byte[] member) {
    if (!isIgnored) {
      begin("set", ValueForm.SET);
      word(member);
      ended("SADD", 1);
    }
  }

  @Override
  public void field(byte[] name, byte[] content) {
    if (!isIgnored) {
      begin("hash", ValueForm.HASH);
      word(name);
      word(content);
      ended("HSET", adds == null ? 1 : 2);
    }
  }

  /** A command of its own sets value and time at once, so that it may be sent again. */
  @Override
  public void field(byte[] name, byte[] content, long time) {
    if (adds == null) {
      field(name, content); // RESTORE takes no empty hash
    }
    if (adds == null && !isIgnored) {
      sendFirstPiece("HSET");
    }
    if (!isIgnored) {
      CommandBytes set = new CommandBytes().begin(8).add("HSETEX").add(key);
      set.add("PXAT").add(Long.toString(time)).add("FIELDS").add("1").add(name).add(content);
      sendPart(set, true);
    }
  }

  @Override
  public void scored(byte[] member, double score) {
    if (isIgnored) {
      return;
    }
    begin("zset", ValueForm.ZSET_2);
    if (adds == null) {
      word(member);
      value.score(score);
    } else {
      words.add(Double.toString(score));
      word(member);
    }
    ended("ZADD", adds == null ? 1 : 2);
  }

  @Override
  public StreamVisitor stream() {
    if (!isIgnored && !replaces) {
      Reply there = to.ask(command(2).add("EXISTS").add(key));
      isIgnored = !there.isError() && there.number() > 0;
      if (isIgnored) {
        report.notTaken(THERE, name());
      }
    }
    if (isIgnored) {
      return IgnoredStream.INSTANCE;
    }
    if (replaces) {
      sendPart(new CommandBytes().begin(2).add("DEL").add(key), true);
    }
    type = "stream";
    adds = "XADD";
    return new StreamCommands(key, piece -> sendPart(piece, false));
  }
}
