package io.pontoon.ops.transfer.command;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.ops.transfer.key.ValueSummary;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How each write command is imported from a replication stream or an AOF. Pontoon executes every
 * kind of write itself. For the constants that have a {@link #type}, the result depends on
 * Pontoon's own code, settings or clock, and may differ from the source's result. A live import
 * therefore copies a key of that type again if the key differs.
 */
@NullMarked
public enum Replay {
  /** The command and the keys that it names determine the result. A difference is a failure. */
  EXACT(
      "",
      """
      set setnx setex psetex getset getdel getex mset msetnx msetex append setrange incr decr
      incrby decrby increx incrbyfloat setbit bitop bitfield delex delifeq del unlink delete expire
      pexpire expireat pexpireat persist rename renamenx copy move restore flushall flushdb swapdb
      function hset hsetnx hmset hdel hincrby hincrbyfloat hexpire hpexpire hexpireat hpexpireat
      hpersist hgetex hsetex hgetdel lpush rpush lpushx rpushx lpop rpop lset ltrim lrem linsert
      lmove rpoplpush lmpop blpop brpop blmove brpoplpush blmpop arset armset arinsert arring arseek
      ardel ardelrange sadd srem spop smove sinterstore sunionstore sdiffstore zadd zincrby zrem
      zrangestore zremrangebyrank zremrangebyscore zremrangebylex zpopmin zpopmax zmpop bzpopmin
      bzpopmax bzmpop zdiffstore geoadd xadd xdel xtrim xsetid xgroup xreadgroup xdelex xackdel
      xnack xcfgset xidmprecord xack xclaim xautoclaim ft.create ft.alter ft.aliasadd ft.aliasupdate
      ft.aliasdel ft._createifnx ft._alterifnx ft._aliasaddifnx ft._aliasdelifx ft.synupdate
      ft.dictadd ft.dictdel\
      """),

  /** Like {@link #EXACT}, but these commands may delete keys that they do not name. */
  DELETES_DOCUMENTS("", "ft.dropindex ft.drop ft._dropindexifx ft._dropifx ft.del"),

  /** An XADD with IDMP or IDMPAUTO. */
  IDEMPOTENT_ADD("stream", "", "stream-idmp-duration", "stream-idmp-maxsize"),

  /** The source's {@code hll-sparse-max-bytes} changes only the bytes, not the count. */
  HYPERLOGLOG(ValueSummary.HYPERLOGLOG, "pfadd pfmerge"),
  SCORES("zset", "zunionstore zinterstore georadius georadiusbymember geosearchstore"),
  SORTED_LIST("list", "sort"),
  JSON(
      ModuleType.JSON.typeName(),
      """
      json.set json.mset json.merge json.del json.forget json.clear json.toggle json.numincrby
      json.nummultby json.numpowby json.strappend json.arrappend json.arrinsert json.arrpop
      json.arrtrim\
      """),
  SERIES(
      ModuleType.TIME_SERIES.typeName(),
      "ts.create ts.alter ts.add ts.madd ts.incrby ts.decrby ts.del ts.createrule ts.deleterule",
      "ts-chunk-size-bytes",
      "ts-compaction-policy",
      "ts-duplicate-policy",
      "ts-encoding",
      "ts-ignore-max-time-diff",
      "ts-ignore-max-val-diff",
      "ts-retention-policy"),
  BLOOM(
      ModuleType.BLOOM.typeName(),
      "bf.reserve bf.add bf.madd bf.insert bf.loadchunk",
      "bf-error-rate",
      "bf-expansion-factor",
      "bf-initial-size"),
  CUCKOO(
      ModuleType.CUCKOO.typeName(),
      "cf.reserve cf.add cf.addnx cf.insert cf.insertnx cf.del cf.compact cf.loadchunk",
      "cf-bucket-size",
      "cf-expansion-factor",
      "cf-initial-size",
      "cf-max-expansions",
      "cf-max-iterations"),
  COUNT_MIN(ModuleType.COUNT_MIN.typeName(), "cms.initbydim cms.initbyprob cms.incrby cms.merge"),
  TOP_K(ModuleType.TOP_K.typeName(), "topk.reserve topk.add topk.incrby"),
  T_DIGEST(
      ModuleType.T_DIGEST.typeName(), "tdigest.create tdigest.add tdigest.reset tdigest.merge"),
  VECTOR_SET(ModuleType.VECTOR_SET.typeName(), "vadd vrem vsetattr"),
  SUGGESTIONS(ModuleType.SUGGESTIONS.typeName(), "ft.sugadd ft.sugdel");

  public static final String VECTOR_UPDATES =
      "Redis does not replicate a VADD that changes an existing element";

  /**
   * Matches the errors of writes that Redis replicates although they have failed, entirely or for
   * one of their items.
   */
  private static final Pattern REPLICATED_ERRORS =
      Pattern.compile(
          "ERR non scaling filter is full|CMS: INCRBY overflow|TopK: increment must be .*");

  private static final Map<String, Replay> BY_NAME =
      Arrays.stream(values())
          .flatMap(replay -> replay.names().stream().map(name -> Map.entry(name, replay)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final String type;
  private final String names;
  private final String defaults;

  Replay(String type, String names, String... defaults) {
    this.type = type;
    this.names = names;
    this.defaults = String.join(" ", defaults);
  }

  /**
   * Classifies a command. Commands that are not writes, such as EVAL and PFCOUNT, count as exact.
   */
  public static Replay of(SourceCommand command) {
    return command.isIdempotentAdd() ? IDEMPOTENT_ADD : BY_NAME.getOrDefault(command.name(), EXACT);
  }

  /** Whether the source may have answered a replicated write with this error too. */
  public static boolean isReplicatedError(String error) {
    return REPLICATED_ERRORS.matcher(error).matches();
  }

  /** The commands, in upper case. */
  public List<String> names() {
    return words(names.toUpperCase(Locale.ROOT));
  }

  /** The options of CONFIG that change the commands' effect. */
  public List<String> defaults() {
    return words(defaults);
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("\\s+", -1));
  }

  /** The {@link ValueSummary#kind} of the keys whose values Pontoon computes; empty if exact. */
  public String type() {
    return type;
  }

  public boolean isExact() {
    return type.isEmpty();
  }

  /** Why replaying this command is known to miss a part of the source's result. */
  public Optional<String> gap(SourceCommand command) {
    return Optional.ofNullable(
        switch (this) {
          case EXACT, DELETES_DOCUMENTS, IDEMPOTENT_ADD, HYPERLOGLOG -> null;
          case JSON, BLOOM, COUNT_MIN, SUGGESTIONS -> null;
          case SCORES ->
              command.find("STOREDIST", 3) < 0 ? null : "STOREDIST can differ in the last bit";
          case SORTED_LIST ->
              command.find("BY", 2) < 0 || command.find("ALPHA", 2) < 0
                  ? null
                  : "SORT can order equal weights differently";
          case SERIES ->
              lacksTime(command)
                  ? "Redis replicates " + command.name() + " without the time of its sample"
                  : null;
          case CUCKOO ->
              isChunk(command) ? "Redis replicates CF.LOADCHUNK without the filter's data" : null;
          case TOP_K -> "Redis does not replicate the random numbers behind top-k counts";
          case T_DIGEST -> "Redis does not replicate the reads that merge a t-digest's centroids";
          case VECTOR_SET -> VECTOR_UPDATES;
        });
  }

  /** Whether a sample got its time from the source's clock. Only old servers replicate "*". */
  public static boolean lacksTime(SourceCommand command) {
    return switch (command.name()) {
      case "TS.INCRBY", "TS.DECRBY" -> {
        int at = command.find("TIMESTAMP", 3);
        yield at < 0 || command.is(at + 1, "*");
      }
      case "TS.ADD" -> command.is(2, "*");
      case "TS.MADD" ->
          IntStream.range(0, command.words().size() / 3).anyMatch(i -> command.is(3 * i + 2, "*"));
      default -> false;
    };
  }

  public static boolean isChunk(SourceCommand command) {
    return command.name().equals("CF.LOADCHUNK") && command.words().size() == 4;
  }
}
