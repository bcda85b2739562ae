package io.pontoon.tests.sim.archive;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.series.Links;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates large values under the keys that {@link CommandSampler} uses, and draws calls on them.
 */
final class LargeValueCalls {
  static final String PREFIX = "{t}";
  private static final String DESTINATION = PREFIX + "timeseries1";
  private static final String PAD = "p".repeat(60);
  private static final List<String> QUANTIZATIONS = List.of("Q8", "NOQUANT", "BIN");

  /**
   * Calls that the sampler makes rarely or never. {@code @group} is a key of that group, {@code #}
   * a small number, {@code %} a fraction, and {@code a|b} one of the alternatives.
   */
  private static final List<String> TEMPLATES =
      """
      lrem @list -9223372036854775808|0|-1 a|b
      lmove @list @list LEFT|RIGHT LEFT|RIGHT
      zadd @sorted-set 0x1p3|1e-320|-0|inf|% a|n
      zremrangebyscore @sorted-set -inf|(1|0x1|1.5e+00 2|(5|1e999
      zremrangebylex {t}sorted-set0 -|[a|(b [c|(p1
      hincrbyfloat @hash a|n %
      hpexpire @hash 1|1000|3000|9000 FIELDS 2 a|b|c 1|7
      hsetex @hash FNX|FXX PX 1000 FIELDS 1 a|b|n #
      hgetex @hash PX 1000|9000 FIELDS 2 a|b|c 1|7
      hpersist @hash FIELDS 3 a b c
      hdel @hash a|b c|1
      getex @string PX 1000|600000
      persist {t}list2|{t}set2|{t}hash2
      json.del @json $.b|$.o.n|$.a[0]
      json.forget @json $.b|$.o.n|$.a[0]
      json.clear @json $.a|$.o|$.n
      json.toggle @json $.b
      json.numincrby @json $.n|$..n %
      json.nummultby @json $.n|$..n %
      json.numpowby @json $.n|$..n 2
      json.strappend @json $.s "y"
      json.arrappend @json $.a #
      json.arrinsert @json $.a 0 #
      json.arrpop @json $.a
      json.arrtrim @json $.a 1 #
      xack @stream g 1-1|2-1|9-1
      xackdel @stream g KEEPREF|DELREF|ACKED IDS 2 1-1|2-1 4-1|9-1
      xadd @stream MAXLEN ~|= 0|10|100 * status acked
      xadd @stream MINID ~|= 3|115 * f #
      xadd @stream ACKED|DELREF|KEEPREF MAXLEN 8|500 * f #
      xadd @stream IDMP producer # * f #
      xreadgroup GROUP g a|b|n COUNT 3 STREAMS @stream @stream >|0 >|0
      xreadgroup GROUP g a|b NOACK COUNT 2 STREAMS @stream >
      xreadgroup GROUP g b COUNT 3 CLAIM 0|1500 STREAMS @stream >
      xclaim @stream g a|b 0|1500 1-1 4-1 9-1 FORCE|JUSTID
      xclaim @stream g b 0 2-1 IDLE 5000 RETRYCOUNT # LASTID 2|9
      xautoclaim @stream g a|n 0|1500 0 COUNT #
      xdel @stream 1-1|2-1|4-1|7-1
      xsetid @stream 1800000000000 ENTRIESADDED 500 MAXDELETEDID 3-1
      ts.add @timeseries # %|nan|1e308 ON_DUPLICATE SUM|MIN|LAST|FIRST
      ts.madd @timeseries # % @timeseries # % @timeseries #|* %
      ts.incrby @timeseries %|1e308 TIMESTAMP 30|31
      ts.del @timeseries -|5 9|12|+
      series_add {t}timeseries0 # % 0|2|6 {t}timeseries0|{t}timeseries2 #|* % 0|3
      bf.madd @bf % % % % % % % % % % % %
      bf.insert @bf CAPACITY 10 ITEMS % % %
      cf.insert @cf ITEMS a b % % % % % % % % % % % % % % % % % %
      cf.del @cf a|b|c
      cms.incrby @cms a|% 4294967295|7
      """
          .lines()
          .toList();

  private final Random random;
  private final CommandSampler sampler;

  LargeValueCalls(Random random, LongSupplier time) {
    this.random = random;
    this.sampler = new CommandSampler(random, PREFIX, time);
  }

  private static String many(int count, IntFunction<String> each) {
    return IntStream.range(0, count).mapToObj(each).collect(Collectors.joining(" "));
  }

  private String vector(int dimension) {
    return "VALUES " + dimension + " " + many(dimension, _ -> "" + (float) random.nextGaussian());
  }

  /** The commands that fill key number {@code n} of a group of the command table. */
  List<List<String>> fill(String group, int n) {
    String pads = "a b c 1 7 " + many(25, i -> "p" + i + PAD);
    Stream<String> lines =
        switch (group) {
          case "string", "bitmap" -> Stream.of("set K " + PAD.repeat(25));
          case "hash" ->
              Stream.of("hset K a 1 b 2.5 c x 1 1 7 7 " + many(25, i -> "p" + i + " " + PAD));
          case "list" -> Stream.of("rpush K " + pads + " a b");
          case "set" -> Stream.of("sadd K " + pads);
          case "array" -> Stream.of("arset K 0 " + pads);
          case "sorted-set", "geo" ->
              Stream.of("zadd K 0 a 0 b " + n + " c " + many(25, i -> n * i + " p" + i + PAD));
          case "stream" ->
              Stream.concat(
                  IntStream.rangeClosed(1, n == 0 ? 120 : 20)
                      .mapToObj(i -> "xadd K " + i + "-1 f " + PAD),
                  Stream.of("xgroup create K g 0", "xreadgroup GROUP g a COUNT 5 STREAMS K >"));
          case "json" ->
              Stream.of(
                  "json.set K $ {\"a\":[1,2,3],\"n\":2,\"s\":\"x\",\"b\":true,\"o\":{\"n\":2},\"p\":\"%s\"}"
                      .formatted(PAD.repeat(25)));
          case "timeseries" ->
              Stream.of(
                  "ts.create K DUPLICATE_POLICY "
                      + List.of("BLOCK", "LAST IGNORE 5 2 RETENTION 30", "SUM CHUNK_SIZE 48")
                          .get(n),
                  "ts.madd " + many(10, i -> "K " + 2 * i + " " + 3.1 * i));
          case "bf" ->
              Stream.of("bf.reserve K 0.01 " + List.of("5000", "20", "20 NONSCALING").get(n));
          case "cf" ->
              Stream.of(
                  "cf.reserve K " + List.of("5000", "16", "16 EXPANSION 0").get(n),
                  "cf.insert K ITEMS a b c");
          case "cms" -> Stream.of("cms.initbydim K 300 2");
          case "topk" -> Stream.of("topk.reserve K 3");
          case "tdigest" -> Stream.of("tdigest.create K");
          case "suggestion" -> Stream.of(pads.split(" ")).map(word -> "ft.sugadd K " + word + " 1");
          case "vector-set" ->
              Stream.of("a b c 1 7 p q r".split(" ")).map(name -> addVector("K", n, name));
          default -> Stream.empty();
        };
    Stream<String> deadline = n == 2 ? Stream.of("pexpire K 600000") : Stream.empty();
    return Stream.of(Stream.of("del K"), lines, deadline)
        .flatMap(each -> each)
        .map(line -> Stream.of(line.split(" ")).map(w -> w.equals("K") ? PREFIX + group + n : w))
        .map(Stream::toList)
        .toList();
  }

  private String addVector(String key, int n, String name) {
    return "vadd %s %s %s %s SETATTR {\"p\":\"%s\"}"
        .formatted(key, vector(n == 0 ? 70 : 2), name, QUANTIZATIONS.get(n), PAD.repeat(4));
  }

  /** Draws a call, or returns an empty list for an internal row that has no template. */
  List<String> next(CommandSpec row, Set<String> groups) {
    List<String> templates =
        TEMPLATES.stream().filter(line -> line.startsWith(row.name() + " ")).toList();
    if (row.name().equals("vadd") && random.nextBoolean()) {
      int n = random.nextInt(3);
      return List.of(addVector(PREFIX + "vector-set" + n, n, "e" + random.nextInt(5)).split(" "));
    } else if (row.name().equals("series_compact")) {
      return List.of(row.name(), DESTINATION, "source", changes());
    } else if (!templates.isEmpty() && (row.isInternal() || random.nextBoolean())) {
      return Stream.of(pick(templates).split(" ")).map(this::expand).toList();
    }
    sampler.prefer((_, argument) ->
        argument.type().equals("key") && row.group().equals("generic")
            ? sampler.key(pick(List.copyOf(groups)))
            : null);
    return row.isInternal() ? List.of() : sampler.next(row);
  }

  /** The command that makes a series the destination for {@code series_compact}. */
  static List<String> link() {
    Links links = new Links();
    links.source = "source";
    return List.of("series_relink", DESTINATION, text(links.encode()), "");
  }

  /** Changes of a destination: a bucket has ended, was corrected, or a range was deleted. */
  private String changes() {
    ByteBuffer out = ByteBuffer.allocate(3 * 17);
    while (out.hasRemaining()) {
      int kind = random.nextInt(3);
      long time = random.nextInt(30);
      out.put((byte) kind).putLong(time);
      out.putLong(kind == 2 ? time + 3 : Double.doubleToLongBits(random.nextDouble(9)));
    }
    return text(out.array());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private String expand(String alternatives) {
    String word = pick(List.of(alternatives.split("\\|")));
    return switch (word.charAt(0)) {
      case '@' -> sampler.key(word.substring(1));
      case '#' -> Integer.toString(1 + random.nextInt(40));
      case '%' -> Double.toString(random.nextDouble(1, 9));
      default -> word;
    };
  }

  private String pick(List<String> words) {
    return words.get(random.nextInt(words.size()));
  }
}
