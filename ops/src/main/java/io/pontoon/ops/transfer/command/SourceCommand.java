package io.pontoon.ops.transfer.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.rdb.ImportedPayload;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TypedArrays;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command of a replication stream or an AOF, in the form in which Pontoon executes it. */
@NullMarked
public final class SourceCommand {
  private static final CommandTable TABLE = CommandTable.standard();

  /**
   * The longest argument that is copied when a command's keys are extracted. A longer argument is
   * assumed to be a value and not a key.
   */
  private static final int KEY_SEARCH_MAX = 1 << 20;

  /**
   * Commands that store nothing. MULTI and EXEC are among them, because a transaction's commands
   * are executed one by one.
   */
  private static final Set<String> IGNORED =
      Set.of("PING", "REPLCONF", "MULTI", "EXEC", "PUBLISH", "SPUBLISH", "BLESS");

  private static final Set<String> WITHOUT_DATABASE =
      Set.of("FLUSHALL", "SWAPDB", "FUNCTION", "SCRIPT");

  private static final Set<String> OF_ALL_KEYS = Set.of("FLUSHALL", "FLUSHDB", "SWAPDB");

  /** Commands of Redis 8.4 and Valkey 9 that move or empty whole slots. */
  private static final Set<String> OF_SLOTS = Set.of("TRIMSLOTS", "SFLUSH", "CLUSTER");

  /**
   * The commands that expiry and TTL renewal send. They continue after an application has stopped
   * writing.
   */
  private static final Set<String> OF_EXPIRY =
      Set.of("DEL", "UNLINK", "HDEL", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "HPEXPIREAT");

  /** The options of XADD and XTRIM that have no argument. */
  private static final Set<String> STREAM_FLAGS =
      Set.of("NOMKSTREAM", "KEEPREF", "DELREF", "ACKED");

  private static final Pattern OF_UNSUPPORTED_TYPE =
      Pattern.compile(".*\\..*|PH[A-Z]+|GCRA[A-Z]*|BITCONVERT|BITROAROP");

  private final String name;
  private final List<byte[]> words;
  private final @Nullable CommandSpec spec;

  /**
   * Whether this is an idempotent XADD that added nothing. Redis replicates such a command too,
   * without a generated ID.
   */
  private boolean isDuplicate;

  private boolean isIdempotentAdd;
  private boolean setsNoEvictMark;

  /** The type of the value in a RESTORE's payload, if Pontoon does not have that type. */
  private @Nullable String unsupportedValue;

  /** Takes ownership of the list. */
  public SourceCommand(List<byte[]> words) {
    this.name = Words.keyword(words.getFirst());
    this.words = words;
    adapt();
    this.spec = TABLE.find(words.getFirst(), 0, words.getFirst().length);
  }

  private void adapt() {
    switch (name) {
      case "RESTORE-ASKING", "RESTORE" -> {
        words.set(0, CommandBytes.utf8("RESTORE"));
        // Pontoon may still have a key that has expired at the source, so overwrite it.
        words.add(CommandBytes.utf8("REPLACE"));
        convertPayload(3);
      }
      case "FT._CREATEIFNX",
          "FT._ALTERIFNX",
          "FT._ALIASADDIFNX",
          "FT._ALIASDELIFX",
          "FT._DROPIFX",
          "FT._DROPINDEXIFX" ->
          words.set(0, CommandBytes.utf8(name.replaceAll("_|IFN?X$", "")));
      case "BLESS" -> setsNoEvictMark = is(1, "SET");
      case "JSON.SET" -> TypedArrays.applyOption(words);
      case "XADD", "XTRIM" -> adaptStreamOptions();
      case "HPEXPIREAT" -> limitFieldDeadline(2);
      case "HSETEX", "HGETEX" -> {
        for (int i = 2; i < words.size() && !is(i, "FIELDS"); i++) {
          if (is(i, "PXAT")) {
            limitFieldDeadline(i + 1);
          }
        }
      }
      case "FUNCTION" -> {
        if (is(1, "LOAD") && words.size() == 3) { // each shard repeats this command
          words.add(2, CommandBytes.utf8("REPLACE"));
        } else if (is(1, "RESTORE")) {
          convertPayload(2);
        }
      }
      default -> {}
    }
  }

  /**
   * Converts the payload in word {@code i}. A damaged one stays unchanged, so that Pontoon's error
   * is reported.
   */
  private void convertPayload(int i) {
    if (i >= words.size() || !ImportedPayload.needsConversion(words.get(i))) {
      return;
    }
    try {
      ImportedPayload payload = new ImportedPayload(words.get(i));
      setsNoEvictMark = payload.hasNoEvictMark();
      unsupportedValue = name.equals("FUNCTION") ? null : payload.unsupported();
      words.set(i, payload.converted());
    } catch (RdbException damaged) {
      setsNoEvictMark = false;
    }
  }

  /**
   * Adapts the options of XADD and XTRIM for the replay. A source replicates an approximate trim as
   * an exact one, but leaves the option LIMIT in the command. Redis replicas ignore that LIMIT, so
   * this method removes it. XADD's options end at the entry's ID.
   */
  private void adaptStreamOptions() {
    boolean isExact = true;
    int limit = -1;
    for (int i = 2; i < words.size(); i++) {
      if (is(i, "*")) {
        isDuplicate = isIdempotentAdd;
        break;
      } else if (is(i, "IDMP") || is(i, "IDMPAUTO")) {
        isIdempotentAdd = true;
        i += is(i, "IDMP") ? 2 : 1;
      } else if (is(i, "MINID") || is(i, "MAXLEN")) {
        isExact = !is(i + 1, "~");
        i += is(i + 1, "=") || is(i + 1, "~") ? 2 : 1;
      } else if (is(i, "LIMIT") && i + 1 < words.size()) {
        limit = i++;
      } else if (!STREAM_FLAGS.contains(Words.keyword(words.get(i)))) {
        break;
      }
    }
    if (isExact && limit >= 0) {
      words.subList(limit, limit + 2).clear();
    }
    if (isIdempotentAdd) {
      words.add(2, CommandBytes.utf8("REPLAY"));
    }
  }

  /**
   * Caps a hash field's expiry time, because Valkey accepts later times than Redis and Pontoon do.
   */
  private void limitFieldDeadline(int i) {
    if (i < words.size()
        && words.get(i).length > 13
        && number(i) > ValuePieces.FIELD_DEADLINE_MAX) {
      words.set(i, CommandBytes.utf8(Long.toString(ValuePieces.FIELD_DEADLINE_MAX)));
    }
  }

  public boolean is(int i, String keyword) {
    return i < words.size()
        && words.get(i).length == keyword.length()
        && Words.keyword(words.get(i)).equals(keyword);
  }

  /**
   * The position of the first occurrence of a keyword from word {@code from} on; -1 if there is
   * none.
   */
  int find(String keyword, int from) {
    return IntStream.range(from, words.size()).filter(i -> is(i, keyword)).findFirst().orElse(-1);
  }

  /** Word {@code i} as a number; -1 if it is not a number. */
  public long number(int i) {
    try {
      return i < words.size() ? Long.parseLong(Words.keyword(words.get(i))) : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  /** The command's name as the source sent it, converted to upper case. */
  public String name() {
    return name;
  }

  public List<byte[]> words() {
    return words;
  }

  /** The command's spec, or null if Pontoon does not have the command. */
  public @Nullable CommandSpec spec() {
    return spec;
  }

  public boolean isIgnored() {
    return isDuplicate || IGNORED.contains(name) || (name.equals("CLUSTER") && !is(1, "FLUSHSLOT"));
  }

  boolean isIdempotentAdd() {
    return isIdempotentAdd;
  }

  public boolean setsNoEvictMark() {
    return setsNoEvictMark;
  }

  /**
   * Whether the command replaces or removes its first key at the source. The key's old value must
   * then leave Pontoon too, even if the command is skipped.
   */
  public boolean removesFirstKey() {
    return name.equals("MOVE") || unsupportedValue != null;
  }

  public boolean affectsAllKeys() {
    return OF_ALL_KEYS.contains(name);
  }

  public boolean deletesAllFunctions() {
    return name.equals("FUNCTION") && (is(1, "FLUSH") || (is(1, "RESTORE") && is(3, "FLUSH")));
  }

  public boolean affectsSlots() {
    return OF_SLOTS.contains(name);
  }

  public boolean isOfExpiry() {
    return OF_EXPIRY.contains(name);
  }

  /**
   * Why Pontoon cannot hold the command's result, or null if it can. The report prints this text
   * after the number of such commands.
   */
  public @Nullable String unsupported(long database) {
    if (spec == null && OF_UNSUPPORTED_TYPE.matcher(name).matches()) {
      return name + " commands, whose data type Pontoon does not have";
    } else if (unsupportedValue != null) {
      return Snapshots.keysHolding(unsupportedValue);
    } else if (!isSkippable(database)) {
      return name + " commands that bring keys from a database above " + (Database.COUNT - 1);
    }
    long highest = Math.max(WITHOUT_DATABASE.contains(name) ? 0 : database, otherDatabase());
    highest = name.equals("SWAPDB") ? Math.max(number(1), number(2)) : highest;
    return highest < Database.COUNT ? null : "commands for databases above " + (Database.COUNT - 1);
  }

  /**
   * Whether the import may skip the command. The result is false if the command moves or copies
   * keys from a database that Pontoon lacks into a database that Pontoon has.
   */
  public boolean isSkippable(long database) {
    boolean swaps = name.equals("SWAPDB");
    long from = swaps ? Math.max(number(1), number(2)) : database;
    long into = swaps ? Math.min(number(1), number(2)) : otherDatabase();
    return from < Database.COUNT || into < 0 || into >= Database.COUNT;
  }

  /** Whether the command copies or moves the value of its first key to its last key. */
  public boolean copiesKey() {
    return words.size() > 2 && (name.startsWith("RENAME") || name.equals("COPY"));
  }

  /** The database that MOVE or COPY writes to; -1 for the selected one. */
  private long otherDatabase() {
    for (int i = 3; name.equals("COPY") && i < words.size(); i++) {
      if (is(i, "DB")) {
        return number(i + 1);
      }
    }
    return name.equals("MOVE") ? number(2) : -1;
  }

  /** Whether the command may give a key or a field a deadline. */
  public boolean setsDeadline() {
    return name.contains("EXPIRE")
        || name.matches("P?SETEX|[MH]SETEX|H?GETEX|INCREX")
        || (name.equals("SET") && words.size() > 4)
        || (name.startsWith("RESTORE") && number(2) > 0);
  }

  /** Whether the command's TTL is relative to its execution, as Redis replicated it before 7.0. */
  public boolean hasRelativeTtl() {
    return switch (name) {
      case "EXPIRE", "PEXPIRE", "SETEX", "PSETEX" -> true;
      case "SET", "GETEX" ->
          IntStream.range(2, words.size()).anyMatch(i -> is(i, "EX") || is(i, "PX"));
      case "RESTORE", "RESTORE-ASKING" ->
          number(2) > 0 && IntStream.range(4, words.size()).noneMatch(i -> is(i, "ABSTTL"));
      default -> false;
    };
  }

  /** The arguments without the name. */
  public Args args() {
    return Args.of(words.subList(1, words.size()));
  }

  /** The keys that the command names; empty if Pontoon does not know it. */
  public List<Key> keys(long database) {
    if (spec == null) {
      return new ArrayList<>();
    }
    List<byte[]> arguments = new ArrayList<>(words.subList(1, words.size()));
    arguments.replaceAll(word -> word.length > KEY_SEARCH_MAX ? new byte[0] : word);
    Args args = Args.of(arguments);
    CommandSpec row =
        spec.hasSubcommands() && words.size() > 1
            ? spec.subcommand(words.get(1), 0, words.get(1).length)
            : spec;
    List<Key> keys = new ArrayList<>(1);
    if (row != null && row.accepts(args.count())) {
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(row, args); cursor.next(); ) {
        keys.add(new Key(database, words.get(cursor.index() + 1)));
      }
    }
    if (otherDatabase() >= 0 && !keys.isEmpty()) {
      keys.add(new Key(otherDatabase(), words.get(name.equals("MOVE") ? 1 : 2)));
    }
    return keys;
  }
}
