package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The additions of Redis 8 that depend on the cluster's version, settings or clock. */
@Tag("integration")
final class Redis8FeaturesTest extends Scenario {
  private void checkHas(String line, String part) {
    String reply = call(line);
    assertTrue(reply.contains(part), reply);
  }

  @Test
  void version8KeepsItsRules() {
    start(1, config -> config.with(NodeConfig.CLUSTER_VERSION, 8));
    checkHas("CONFIG SET notify-keyspace-events Ko", "UPGRADE FINISH");
    checkHas("CONFIG SET stream-idmp-maxsize 5", "UPGRADE FINISH");
    checkHas("EVAL return(os) 1 k", "nonexistent global variable 'os'");
    checkHas("EVAL return(os) 0", "nonexistent global variable 'os'");
    checkHas("EVAL redis.call('wait',1,0) 1 k", "not allowed from script");
    checkHas("EVAL redis.call('xread','block',0,'streams','k',0) 1 k", "with BLOCK option");
    check("EVAL return(cjson.encode(setmetatable({},{__is_cjson_array=1}))) 1 k", "${}");
    checkHas("XADD s 1 f v; XGROUP CREATE s g 1 ENTRIESREAD 50; XINFO GROUPS s", "$lag, :-49");
  }

  @Test
  void anUpgradedClusterAnnouncesRedis7UntilItIsTold() {
    start(4, config -> config.with(NodeConfig.CLUSTER_VERSION, 8));
    checkHas("CONFIG SET redis-version 8.8.0", "UPGRADE FINISH");
    call("UPGRADE FINISH");
    pass(SECOND);
    check(
        "FUNCTION LOAD #!lua\tname=l\n"
            + "local\tv=redis.REDIS_VERSION;redis.register_function('f',function()return(v)end)",
        "$l");
    checkAnnounces("7.4.0", 80200);
    assertFalse(call("XGROUP CREATE s g 0 MKSTREAM; XINFO STREAM s FULL").contains("idmp"));
    check("FT.INFO i", "-Unknown Index name");
    check("FT.SEARCH i *", "-i: no such index");
    checkHas("FT.CONFIG GET ON_TIMEOUT", "fail");

    check("CONFIG SET redis-version 8.8.0", "+OK");
    checkAnnounces("8.8.0", 80800);
    checkHas("XINFO STREAM s FULL", "$nacked-count, :0");
    check("FT.INFO i", "-Unknown Index name i: no such index");
    check("FT.SEARCH i *", "-No such index i: no such index");
    check("FT.EXPLAIN i *", "-i: no such index");
    checkHas("FT.CONFIG GET ON_TIMEOUT", "return");
  }

  private void checkAnnounces(String version, int ofModules) {
    checkHas("INFO server", "redis_version:" + version);
    checkHas("HELLO 2", "$version, $" + version);
    checkHas("MODULE LIST", "$ver, :" + ofModules);
    for (String keys : List.of("1 k", "2 " + key(1) + " " + key(2))) {
      check("EVAL return(redis.REDIS_VERSION) " + keys, "$" + version);
      check("FCALL f " + keys, "$" + version);
    }
  }

  @Test
  void infoDescribesKeysFunctionsAndIndexes() {
    start(5);
    call(
        "SET %s ab; SET %s abc; SETRANGE long 5000 x; SADD s a; HSETEX h EX 900 FIELDS 1 f v; EXPIRE s 900"
            .formatted(key(1), key(2)));
    call(
        "FT.CREATE i SCHEMA t TAG; FUNCTION LOAD #!lua\tname=l\n"
            + "redis.register_function('f',function()end)");
    checkHas("INFO keysizes", "db0_distrib_strings_sizes:2=2,4K=1\r\n");
    checkHas("INFO keysizes", "sets_items:1=1\r\ndb0_distrib_hashes_items:1=1\r\n");
    checkHas("INFO keyspace", ",subexpiry=1\r\n");
    checkHas("INFO", "number_of_functions:1\r\nnumber_of_libraries:1");
    checkHas("INFO search", "search_number_of_indexes:1");
  }

  @Test
  void streamsTakeTheLimitsOfTheCluster() {
    start(2);
    check("XGROUP CREATE s g 0 MKSTREAM; CONFIG SET stream-idmp-maxsize 1", "+OK");
    checkHas("XINFO STREAM s", "$idmp-duration, :100, $idmp-maxsize, :1,");
    check("XADD s IDMP p a * f v; XADD s IDMP p b * f v; XADD s IDMP p a * f v; XLEN s", ":3");
  }

  @Test
  void infoCountsExpiredFieldsAndTheKeysOfClients() {
    start(3);
    call("HSETEX h PX 5 FIELDS 2 f 1 g 2");
    await("expired fields", () -> call("INFO stats").contains("expired_subkeys:2"));
    call("SET k v PXAT 1");
    await("an expired key", () -> call("INFO stats").contains("expired_keys:1"));
    checkHas("WATCH a b; INFO clients", "total_watched_keys:2");
    var _ = ask(router(2), "BLPOP a b c a 0", null);
    await("awaited keys", () -> call("INFO clients").contains("total_blocking_keys:3"));
  }
}
