package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.ForeignKeys;
import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.script.Script;
import io.pontoon.common.search.catalog.CatalogLog;
import io.pontoon.common.search.catalog.CatalogPatch;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.series.Links;
import io.pontoon.common.series.QueryPhase;
import io.pontoon.common.series.Rule;
import io.pontoon.common.series.SeriesArguments;
import io.pontoon.node.command.Replies;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Random commands of every row that a group executes, encoded as routers send them. */
final class RandomTraffic {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final CompoundCommand COMPOUND = new CompoundCommand(TABLE);
  private static final List<CommandSpec> DATA_ROWS = CommandSampler.dataRows(TABLE);
  private static final int IN_PLACE = PartHeader.HOLDS | PartHeader.IN_PLACE;
  private static final byte[] NOTHING = {};
  private static final byte[] SESSION = Database.named(Database.SESSIONS, bytes("client"));
  private static final String CALL = "return {redis.pcall(unpack(ARGV)), math.random(9)}";

  /**
   * The commands whose replies differ between replicas. The generator often nests them in other
   * commands, because a nested reply could wrongly affect the replicated state.
   */
  private static final List<String> UNLIKE =
      List.of("scan", "keys", "randomkey", "object|idletime", "object|freq", "memory|usage");

  /**
   * Generated commands refer only to this many of the latest transactions, watches and blocked
   * commands.
   */
  private static final int RECENT = 3;

  private final RandomGenerator random;
  private final TwoReplicas group;
  private final CommandSampler sampler;
  private long transactions;
  private long blocked;
  private long uploads;
  private long writes;

  RandomTraffic(RandomGenerator random, TwoReplicas group) {
    this.random = random;
    this.group = group;
    this.sampler = new CommandSampler(random, "", () -> group.now);
  }

  /** The number of the latest transaction. */
  long transactions() {
    return transactions;
  }

  /**
   * Whether the group has prepared the transaction with this number, so that it may be committed.
   */
  boolean isGranted(long number) {
    Transactions.Part part =
        group.machine.transactions().part(new Transactions.Id(PartCommand.LOOP, number));
    return part != null && part.isGranted();
  }

  /** Generates a command of this row. It fails for an internal row that has no case here. */
  byte[] next(CommandSpec row) {
    byte[] command = row.isInternal() ? internal(row) : data(row);
    if (!row.name().equals("conditions")) {
      group.machine.check(new EncodedCommands(command, 0, command.length, 1));
    }
    return command;
  }

  private byte[] data(CommandSpec row) {
    if (row.name().equals("restore")) {
      offer("serialized-value", "dump " + anyKey(), -1);
    } else if (row.name().endsWith(".loadchunk")) {
      offer("data", row.group() + ".scandump " + sampler.key(row.group()) + " 0", 1);
    }
    List<String> words = sampler.next(row);
    byte[] command = of(row, words.subList(1, words.size()).toArray());
    CommandCodec.addFlags(command, 0, random.nextInt(4) == 0 ? CommandCodec.RESP3 : 0);
    return command;
  }

  private void offer(String argument, String read, int element) {
    sampler.offer(argument, new String(ask(CommandLine.encode(read), element), ISO_8859_1));
  }

  /**
   * Executes a read and returns its string reply, or the string at index {@code element} of an
   * array reply. The result is empty for any other reply.
   */
  private byte[] ask(byte[] read, int element) {
    group.readAll(List.of(read));
    byte[] reply = group.lastReply();
    if (element >= 0 && reply[0] == '*' && Replies.elements(reply).size() > element) {
      reply = Replies.elements(reply).get(element);
    }
    return reply[0] == '$' && reply[1] != '-' ? bytes(Replies.text(reply)) : NOTHING;
  }

  private byte[] internal(CommandSpec row) {
    return switch (row.name()) {
      case "exec" -> PartCommand.holding(row, watchOrNothing(), List.of(), held(true));
      case "exec_ro", "snapshot_read" -> PartCommand.holding(row, NOTHING, List.of(), held(false));
      case "exec_scripts" ->
          PartCommand.holding(row, NOTHING, List.of(), List.of(script(), heldRow(true), script()));
      case "run_script", "run_script_ro" -> script(row);
      case "store_script" -> of(row, "return " + random.nextInt(9), random.nextInt(2));
      case "flush_scripts", "keyspace", "settings_revision", "search_step" -> of(row);
      case "watch" -> of(row, longs(1 + random.nextInt(RECENT)), 0, anyKey());
      case "unwatch" -> of(row, longs(1 + random.nextInt(RECENT)), anyKey());
      case "block" -> random.nextInt(4) == 0 ? blockWithPop() : block();
      case "claim_pop" -> of(row, longs(recent(blocked)), sampler.key("list"));
      case "unblock", "wait_on", "revoke_pop" ->
          of(row, longs(random.nextBoolean() ? recent(blocked) : group.waiting));
      case "late" -> of(row, longs(PartCommand.LOOP), longs(group.waiting));
      case "prepare" -> prepare();
      case "commit" -> {
        long number = recent(transactions);
        yield PartCommand.commit(isGranted(number) ? number : Long.MAX_VALUE);
      }
      case "abort", "resolve", "release" -> PartCommand.end(row.name(), recent(transactions));
      case "outcome_of_part" -> of(row, part(), longs(Long.MAX_VALUE));
      case "outcome" -> of(row, trace());
      case "keep_replies" -> of(row, longs(recent(group.session())), longs(1));
      case "follow_command" ->
          of(row, (Object) new Predecessor(group.session(), 1, 0, false).args().bytes(0));
      case "open_session" -> of(row, SESSION, new WriteNumber(1, 0, 0).encode());
      case "remember" -> of(row, SESSION, nextWrite(), "+OK\r\n");
      case "once" -> PartCommand.holding(row, nextWrite(), List.of(SESSION), List.of(keyed()));
      case "upload" -> upload(row);
      case "run_upload" -> of(row, longs(recent(uploads)), longs(group.epoch));
      case "drop_upload" -> of(row, longs(recent(uploads)));
      case "search_patch" -> of(row, anyKey(), emptyCatalog());
      case "search_patch_copy" -> of(row, (Object) emptyCatalog());
      case "search_append_copy" ->
          of(row, (Object) CatalogLog.record(SearchCatalog.EMPTY, SearchCatalog.EMPTY.next(0), 1));
      case "search_define" -> of(row, (Object) SearchCatalog.EMPTY.encode());
      case "trial" -> PartCommand.holding(row, NOTHING, List.of(), planned());
      default -> row.name().startsWith("series_") ? ofSeries(row) : ofValuesAndMessages(row);
    };
  }

  private byte[] ofSeries(CommandSpec row) {
    String key = sampler.key("timeseries");
    Links links = new Links();
    if (random.nextBoolean()) {
      links.source = "source";
    } else {
      Args rule =
          Args.of(
              List.of(bytes(key), bytes("to"), bytes("AGGREGATION"), bytes("twa"), bytes("10")));
      links.rules.add(Rule.parse(new SeriesArguments(TABLE.find("ts.createrule"), rule, 2), "to"));
    }
    return switch (row.name()) {
      case "series_add" -> of(row, key, random.nextInt(50), 1, random.nextInt(7));
      case "series_latest" -> of(row, key, "to");
      case "series_links" -> of(row, key);
      case "series_relink" -> of(row, key, links.encode(), "");
      case "series_read" -> of(row, key, "LATEST", "ts.get", links.encode());
      case "series_query" ->
          of(row, "FILTER", "a=(a,b,c)", "ts.mget", "", pick(List.of(QueryPhase.values())), "");
      default -> {
        group.writeAll(List.of(of(TABLE.internal("series_relink"), key, links.encode(), "")));
        ByteBuffer change = ByteBuffer.allocate(17).put((byte) random.nextInt(3));
        yield of(row, key, "source", change.putLong(random.nextInt(50)).putDouble(1).array());
      }
    };
  }

  private byte[] ofValuesAndMessages(CommandSpec row) {
    int mailbox = 1 + random.nextInt(RECENT);
    return switch (row.name()) {
      case "fetch", "fetch_small", "gather", "debug_object" -> of(row, anyKey());
      case "assign" -> of(row, anyKey(), ask(of(TABLE.internal("fetch"), anyKey()), 0));
      case "merge_read" ->
          of(row, "tdigest", pick(List.of("INSPECT", "EXPORT")), sampler.key("tdigest"), 1);
      case "merge_store" -> {
        String key = sampler.key("tdigest");
        byte[] export = of(TABLE.internal("merge_read"), "tdigest", "EXPORT", key, 1);
        yield of(row, sampler.key("tdigest"), "tdigest", ask(export, 0));
      }
      case "sort_store" -> of(row, anyKey(), "b", "a");
      case "read_piece" -> of(row, anyKey(), "");
      case "stage", "stage_moved" -> {
        byte[] piece = ask(of(TABLE.internal("read_piece"), anyKey(), ""), 1);
        yield of(row, part(), "copy", new byte[Integer.BYTES], piece);
      }
      case "with_staged" -> {
        byte[] foreign = ByteBuffer.allocate(8).putInt(0).putInt(ForeignKeys.OWN).array();
        yield of(row, part(), "copy", foreign, CommandLine.encode("rename staged copy"));
      }
      case "publish" -> of(row, "", 0, "news", "hello");
      case "subscribe" -> of(row, "", random.nextInt(2), mailbox, 0, "news", random.nextInt(3));
      case "read_mailbox" -> of(row, mailbox, 0, 0);
      case "trim_mailbox" -> of(row, mailbox, random.nextInt(2_000));
      case "close_mailbox" -> of(row, mailbox);
      case "follow_keys" -> of(row, mailbox, ++writes, random.nextInt(2), random.nextInt(2));
      case "written_by" -> of(row, mailbox, 1);
      case "notify" -> of(row, anyKey(), 4, "del");
      case "count_channels", "list_channels" -> of(row, "", 0);
      case "count_subscribers", "count_receivers" -> of(row, "", 0, "news");
      case "script_source" -> of(row, Script.sha1(bytes("return 1")));
      case "key_sizes" -> of(row, 0);
      case "private_sizes" -> of(row, "tenant");
      case "await" -> block(of(row, "list", anyKey(), 1));
      case "await_group" ->
          block(of(row, "GROUP", "g", "a", "BLOCK", 0, "STREAMS", sampler.key("stream"), ">"));
      case "evaluate" -> {
        String key = sampler.key("list");
        byte[] value = ask(of(TABLE.internal("fetch"), key), 0);
        yield of(row, CommandLine.encode("rpush " + key + " a"), key, value);
      }
      case "compute" -> {
        String key = sampler.key("set");
        byte[] value = ask(of(TABLE.internal("gather"), key), 0);
        yield of(row, CommandLine.encode("sunion " + key), value);
      }
      case "conditions" -> of(row, "");
      default -> throw new AssertionError("RandomTraffic needs a case for " + row.name());
    };
  }

  private byte[] prepare() {
    int flags =
        switch (random.nextInt(8)) {
          case 0 -> PartHeader.HOLDS;
          case 1 -> PartHeader.NO_ERRORS;
          case 2 -> IN_PLACE;
          default -> random.nextBoolean() ? PartHeader.WAITS : 0;
        };
    List<byte[]> commands =
        switch (flags) {
          case PartHeader.HOLDS -> List.of(of(TABLE.internal("fetch"), anyKey()));
          case IN_PLACE -> {
            group.write(
                PartCommand.prepare(transactions + 1, IN_PLACE)); // acquires the undo journal
            yield List.of(script());
          }
          default -> random.nextInt(3) == 0 ? planned() : List.of(keyed(), heldRow(false), keyed());
        };
    PartHeader header =
        new PartHeader(
            flags, PartCommand.LOOP, ++transactions, Long.MAX_VALUE, 0, 0, List.of(1, 2));
    return PartCommand.holding(COMPOUND.part(), header.encode(), List.of(), commands);
  }

  /**
   * Generates the commands that a router sends to a group after the router has run a script itself.
   * The commands may include reads of all keys.
   */
  private List<byte[]> planned() {
    Conditions conditions = new Conditions(group.now - random.nextInt(3), random.nextInt(2), 3);
    List<byte[]> calls = List.of(keyed(), data(rowToCall()), keyed());
    calls.forEach(_ -> conditions.add(0, Conditions.ANY_REPLY));
    byte[] first = of(COMPOUND.conditions(), (Object) conditions.encode());
    return Stream.concat(Stream.of(first), calls.stream()).toList();
  }

  private byte[] block() {
    List<CommandSpec> rows =
        DATA_ROWS.stream().filter(row -> row.has(CommandSpec.Flag.BLOCKING)).toList();
    return block(data(pick(rows)));
  }

  private byte[] block(byte[] command) {
    byte[] id = Arrays.copyOf(longs(++blocked, PartCommand.LOOP), CompoundCommand.BLOCK_ID_REVISED);
    return PartCommand.holding(COMPOUND.block(), id, List.of(), List.of(command));
  }

  private byte[] blockWithPop() {
    String key = sampler.key("list");
    byte[] pop = new StoredPop(1, 2, of(TABLE.find("blpop"), key, 0)).encode();
    byte[] id =
        Arrays.copyOf(
            longs(++blocked, PartCommand.LOOP), CompoundCommand.BLOCK_ID_REVISED + pop.length);
    System.arraycopy(pop, 0, id, CompoundCommand.BLOCK_ID_REVISED, pop.length);
    byte[] await = of(TABLE.internal("await"), "list", key, 0);
    return PartCommand.holding(COMPOUND.block(), id, List.of(), List.of(await));
  }

  private byte[] upload(CommandSpec row) {
    byte[] command = keyed();
    Args args = new Args();
    CommandCodec.readArgs(command, 0, command.length, args);
    byte[] header = new byte[UploadHeader.BYTES];
    new UploadHeader(++uploads, command.length, args.count(), 0).write(header);
    return of(row, header, command);
  }

  private byte[] script() {
    return script(TABLE.internal("run_script"));
  }

  private byte[] script(CommandSpec row) {
    int flags = ScriptRequest.WHOLE_GROUP | ScriptRequest.VERSION_7;
    byte[] header = ScriptRequest.header(flags, Script.sha1(bytes(CALL)), group.now * 1_000, "");
    return of(
        row,
        Stream.concat(Stream.of(header, "", CALL, 0), sampler.next(rowToCall()).stream())
            .toArray());
  }

  private List<byte[]> held(boolean mayWrite) {
    return Stream.generate(() -> heldRow(mayWrite)).limit(1 + random.nextInt(4)).toList();
  }

  private byte[] heldRow(boolean mayWrite) {
    CommandSpec row = rowToCall();
    return row.hasKeys() && (mayWrite || !row.isWrite()) ? data(row) : heldRow(mayWrite);
  }

  /**
   * Picks a command for a script to call. Flushes are excluded, because routers send them in a
   * special kind of transaction.
   */
  private CommandSpec rowToCall() {
    CommandSpec row = random.nextInt(4) == 0 ? TABLE.find(pick(UNLIKE)) : pick(DATA_ROWS);
    return row.isWrite() && !row.hasKeys() ? rowToCall() : row;
  }

  /** Generates a write command that has keys. */
  private byte[] keyed() {
    CommandSpec row = pick(DATA_ROWS);
    return row.isWrite() && row.hasKeys() ? data(row) : keyed();
  }

  private byte[] trace() {
    long waiting = random.nextBoolean() ? group.waiting : 0;
    return new CommandTrace(recent(group.session()), 1, 0, Long.MAX_VALUE, waiting, false).encode();
  }

  private byte[] nextWrite() {
    return new WriteNumber(1, random.nextBoolean() ? ++writes : recent(writes), 0).encode();
  }

  private byte[] watchOrNothing() {
    return random.nextInt(4) == 0 ? longs(1 + random.nextInt(RECENT)) : NOTHING;
  }

  private byte[] part() {
    return longs(PartCommand.LOOP, recent(transactions));
  }

  private long recent(long latest) {
    return Math.max(1, latest - random.nextInt(RECENT));
  }

  String anyKey() {
    return sampler.key(pick(DATA_ROWS).group());
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static byte[] longs(long... numbers) {
    ByteBuffer all = ByteBuffer.allocate(Long.BYTES * numbers.length);
    Arrays.stream(numbers).forEach(all::putLong);
    return all.array();
  }

  /** Encodes a command. Arguments that are not byte arrays are converted to text. */
  private static byte[] of(CommandSpec row, Object... arguments) {
    List<byte[]> words = new ArrayList<>();
    for (Object each : arguments) {
      words.add(each instanceof byte[] raw ? raw : bytes(each.toString()));
    }
    return PartCommand.encode(row, words.toArray(byte[][]::new));
  }

  private static byte[] emptyCatalog() {
    return CatalogPatch.between(SearchCatalog.EMPTY.encoded(), SearchCatalog.EMPTY.encoded());
  }
}
