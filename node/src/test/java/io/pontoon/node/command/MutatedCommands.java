package io.pontoon.node.command;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Well-formed commands of all data types in which a few arguments are replaced, added or left out.
 * Arguments that are random altogether seldom get past the first check; these get as far as the
 * data.
 */
final class MutatedCommands {
  private static final List<List<String>> SOUND =
      """
      BITFIELD t OVERFLOW SAT INCRBY i13 #2 100 SET u8 3 7 GET i64 0
      BITFIELD_RO t GET u63 9
      BITCOUNT t 1 20 BIT
      BITPOS t 0 1 20 BIT
      BITOP XOR to t p
      SETBIT p 140 1
      SETRANGE p 17 x
      BF.RESERVE to 0.01 50 EXPANSION 3
      BF.INSERT b CAPACITY 10 ERROR 0.1 NONSCALING ITEMS a b
      BF.MADD b a b
      BF.MEXISTS b a m1
      BF.INFO b SIZE
      BF.SCANDUMP b 1
      BF.LOADCHUNK b 9 somebits
      ARSET r 3 a 1.5
      ARMSET r 70000 a 2 b
      ARINSERT r a 7
      ARRING r 90 a b
      ARSEEK r 5
      ARDELRANGE r 2 4 9 7
      ARGETRANGE r 9 1
      ARLASTITEMS r 5 REV
      ARSCAN r 0 99 LIMIT 3
      ARGREP r - + RE ^(m|[0-9]){1,3}$ GLOB m* AND NOCASE
      AROP r 0 99 SUM
      AROP r 0 99 XOR
      ARINFO r FULL
      VADD v VALUES 2 1 2 m1 SETATTR {"n":[1,"a"]} EF 9
      VADD to REDUCE 1 FP32 abcdefgh a BIN M 4
      VADD v STORED 0123456789 m2
      VREM v m3
      VSIM v VALUES 2 1 2 COUNT 3 EPSILON 0.5 FILTER .n**2>1 WITHSCORES
      VLINKS v m1 WITHSCORES
      VEMB v m1
      VRANGE v (m1 [m5 3
      VRANDMEMBER v -3
      DUMP v
      TS.ADD ts 3 1.5 ON_DUPLICATE SUM
      TS.MADD ts 2 1 ts 900 2
      TS.INCRBY ts 2 TIMESTAMP 1000
      TS.ALTER ts RETENTION 500 CHUNK_SIZE 48 IGNORE 1 1 LABELS a b
      TS.DEL ts 2 4
      TS.RANGE ts 0 90 COUNT 5 ALIGN 1 AGGREGATION twa,avg 3 BUCKETTIMESTAMP + EMPTY
      TS.REVRANGE ts 1 + FILTER_BY_TS 1 2 FILTER_BY_VALUE 0 9 AGGREGATION last 2
      CF.RESERVE to 50 BUCKETSIZE 3 MAXITERATIONS 9 EXPANSION 2
      CF.INSERT cf CAPACITY 10 ITEMS a b
      CF.SCANDUMP cf 1
      CF.LOADCHUNK cf 9 somebits
      CMS.INITBYPROB to 0.1 0.1
      CMS.INCRBY cms a 2
      CMS.MERGE cms 2 cms cms WEIGHTS 2 -1
      TOPK.RESERVE to 3 8 2 0.9
      TOPK.INCRBY top a 5 b 9
      TDIGEST.ADD td 1 2.5
      TDIGEST.MERGE to 2 td td COMPRESSION 5
      TDIGEST.RANK td 2
      TDIGEST.BYREVRANK td 2
      PFADD p a b
      PFCOUNT p to
      PFMERGE to p
      SORT l BY {l}*->f LIMIT 1 3 GET # GET {l}* DESC ALPHA STORE to
      SORT z BY nosort LIMIT 1 3 DESC
      SORT_RO n LIMIT 0 2
      HSET h m1 1 m2 2
      HDEL h m1 m3
      HINCRBY h m2 5
      HINCRBYFLOAT h m4 0.5
      HRANDFIELD h 3 WITHVALUES
      HSCAN h 0 MATCH m* COUNT 5
      HPEXPIRE h 20 NX FIELDS 2 m1 m2
      HEXPIREAT h 4102444800 GT FIELDS 1 m3
      HTTL h FIELDS 1 m1
      HGETEX h PX 30 FIELDS 1 m4
      HSETEX h FNX EX 1 FIELDS 1 a b
      HGETDEL h FIELDS 1 m5
      LRANGE l 1 5
      LTRIM l 1 -2
      LINSERT l BEFORE m3 a
      LSET l 2 a
      LREM l -2 a
      LPOS l m3 RANK -1 COUNT 2 MAXLEN 9
      LMPOP 2 to l LEFT COUNT 2
      LMOVE l to LEFT RIGHT
      SADD n 7 70000
      SMOVE s n m1
      SPOP s 2
      SRANDMEMBER s -3
      SSCAN s 0 COUNT 5
      SINTERCARD 2 s n LIMIT 3
      SDIFFSTORE to s n
      ZADD z GT CH 1 a 2 m2
      ZINCRBY g 1 m1
      ZRANGE z 1 5 REV WITHSCORES
      ZRANGE z (1 5 BYSCORE LIMIT 1 2
      ZRANGE z + [m2 BYLEX REV LIMIT 1 2
      ZRANGESTORE to z 9 (1 BYSCORE REV LIMIT 0 3
      ZREMRANGEBYRANK z 1 2
      ZREMRANGEBYSCORE z 1 2
      ZREMRANGEBYLEX z [m1 (m2
      ZRANK z m3 WITHSCORE
      ZRANDMEMBER z -3 WITHSCORES
      ZMPOP 1 z MAX COUNT 2
      ZUNIONSTORE to 2 z s WEIGHTS 2 3 AGGREGATE MIN
      ZINTER 2 z g WEIGHTS 0 1 WITHSCORES
      GEOADD g CH 13.3 38.1 a
      GEODIST g m1 m2 km
      GEOPOS g m1 a
      GEOHASH g m1 a
      GEOSEARCH g FROMLONLAT 1 2 BYBOX 400 900 km ASC COUNT 3 WITHCOORD WITHDIST
      GEOSEARCHSTORE to g FROMMEMBER m1 BYRADIUS 300 mi COUNT 2 ANY STOREDIST
      GEORADIUS g 1 2 500 km DESC STORE to
      GEORADIUSBYMEMBER g m2 500 km WITHHASH
      XADD x NOMKSTREAM MAXLEN ~ 200 LIMIT 5 * f v
      XADD x MINID 2 900-* f v
      XRANGE x (1-1 5 COUNT 3
      XREVRANGE x + (2 COUNT 3
      XDEL x 2-1 3-1
      XTRIM x MINID = 3
      XSETID x 999-9 ENTRIESADDED 999 MAXDELETEDID 2-1
      XREAD COUNT 2 STREAMS x 1-1
      XREADGROUP GROUP group a COUNT 2 STREAMS x >
      XGROUP CREATE x a 2 MKSTREAM ENTRIESREAD 1
      XGROUP SETID x group 1-1 ENTRIESREAD 1
      XGROUP DELCONSUMER x group a
      XACK x group 1-1 2-1
      XPENDING x group IDLE 0 - + 5 a
      XCLAIM x group b 0 1-1 4-1 IDLE 5 RETRYCOUNT 3 FORCE LASTID 5-1
      XAUTOCLAIM x group b 0 1-1 COUNT 2 JUSTID
      XINFO STREAM x FULL COUNT 2
      XINFO GROUPS x
      COPY x to REPLACE
      PEXPIRE to 2
      DUMP x
      MEMORY USAGE z SAMPLES 2
      """
          .lines()
          .map(line -> List.of(line.split(" ")))
          .toList();

  private static final String[] EDGES =
      """
      0 -0 1 -1 2 -2 63 64 65 2147483647 2147483648 -2147483648 4294967295 4294967296
      4611686018427387904 9223372036854775806 9223372036854775807 9223372036854775808
      -9223372036854775807 -9223372036854775808 18446744073709551615 18446744073709551616
      inf -inf nan 1e308 -1e308 5e-324 1e400 0x10 180 -180 85.05112878 -85.05112878 90 40075
      0-0 0-* 1- 1-18446744073709551615 18446744073709551615-*
      18446744073709551615-18446744073709551615 - + $ > * ( [ # *-> i0 i1 i64 u1 u63 u64
      """
          .split("\\s", -1); // the last one is empty

  private static final List<String> KEYS =
      List.of("t", "p", "h", "l", "s", "n", "z", "g", "x", "to");

  private final SplittableRandom random;

  MutatedCommands(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Makes the keys that the commands name, each with so many elements. */
  static List<String[]> filling(int elements) {
    List<String> lines = new ArrayList<>(List.of("FLUSHALL", "SET t sometext"));
    for (int i = 1; i <= elements; i++) {
      for (String line :
          List.of(
              "PFADD p m#",
              "TS.ADD ts # #",
              "ARINSERT r #",
              "VADD v VALUES 2 # 9 m#",
              "BF.ADD b m#",
              "HSET h m# #",
              "RPUSH l m#",
              "SADD s m#",
              "SADD n #",
              "ZADD z # m#",
              "GEOADD g 1.#1 2.#1 m#",
              "XADD x #-1 f #")) {
        lines.add(line.replace("#", Integer.toString(i)));
      }
    }
    lines.addAll(
        List.of("CF.ADD cf a", "CMS.INITBYDIM cms 9 2", "TOPK.RESERVE top 2", "TDIGEST.CREATE td"));
    lines.add("XGROUP CREATE x group 0");
    lines.add("XREADGROUP GROUP group a COUNT " + elements / 2 + " STREAMS x >");
    return lines.stream().map(line -> line.split(" ")).toList();
  }

  String[] next() {
    List<String> words = new ArrayList<>(pick(SOUND));
    for (int left = random.nextInt(1, 4); left > 0 && words.size() > 1; left--) {
      int at = random.nextInt(1, words.size());
      switch (random.nextInt(10)) {
        case 0 -> words.remove(at);
        case 1 -> words.add(at, word());
        case 2 -> words.subList(at, words.size()).clear();
        default -> words.set(at, at == 1 ? pick(KEYS) : word());
      }
    }
    return words.toArray(String[]::new);
  }

  private String word() {
    String edge = EDGES[random.nextInt(EDGES.length)];
    return switch (random.nextInt(12)) {
      case 0 -> pick(pick(SOUND));
      case 1 -> pick(List.of("(", "[", "#")) + edge;
      case 2 -> Long.toString(random.nextLong() >> random.nextInt(64));
      case 3 -> Character.toString(random.nextInt(256)).repeat(1 << random.nextInt(12));
      default -> edge;
    };
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }
}
