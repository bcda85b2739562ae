package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands with keys in two groups give the results of one keyspace. In commands, {@code #} is a
 * key of group 1, and {@code @} one of group 2.
 */
@Tag("integration")
final class CommandsOverGroupsTest extends Scenario {
  private String first;
  private String second;

  /**
   * Starts a cluster with one node for each group, so that each group can be delayed separately.
   */
  @BeforeEach
  void start() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    first = key(1);
    second = key(2);
  }

  private void expect(String line, String expected) {
    check(named(line), named(expected));
  }

  private String named(String text) {
    return text.replace("#", first).replace("@", second);
  }

  @Test
  void aScanInATransactionSeesTheValuesThatWereMovedBeforeIt() {
    expect("SET # v", "+OK");
    expect("MULTI; RENAME # @; SCAN 0; EXEC", "[+OK, [$0, [$@]]]");
    expect("MULTI; COPY @ #; FLUSHDB; SCAN 0; EXEC", "[:1, +OK, [$0, []]]");
  }

  @Test
  void aPopTakesFromTheKeyThatItHasFoundThoughItExpiresMeanwhile() {
    expect("RPUSH # a; RPUSH @ b; PEXPIRE # 1000", ":1");
    delay(router(2), leader(2), 1_500 * MILLI);
    expect("LMPOP 2 # @ LEFT", "[$#, [$a]]");
  }

  @Test
  void aBlockingPopPrefersItsFirstKeyWhileATransactionsCommitsAreInFlight() {
    ask(router(1), named("SET # v; SET @ v; DEL # @"), ":2");
    judge();
    delay(leader(2), router(1), 200 * MILLI);
    ask(router(1), named("MULTI; RPUSH # a; RPUSH @ b; EXEC"), "[:1, :1]");
    pass(100 * MILLI);
    delay(router(1), leader(1), 400 * MILLI);
    delay(router(1), leader(2), 250 * MILLI);
    judge();
    expect("BLPOP # @ 0", "[$#, $a]");
  }

  @Test
  void aScriptComputesOnFetchedValuesAtItsOwnInstant() {
    expect("SADD # a; SADD @ a", ":1");
    delay(router(2), leader(2), 100 * MILLI);
    expect(
        "EVAL redis.call('pexpire',KEYS[1],20)return(redis.call('sinter',unpack(KEYS))) 2 # @",
        "[$a]");
  }

  @Test
  void aScriptRunsAgainIfAKeyWithoutAnIdleTimeHasAppeared() {
    expect("SET @ w", "+OK");
    delay(router(2), leader(2), 300 * MILLI);
    String script =
        "EVAL return{redis.call('object','idletime',KEYS[1]),redis.call('get',KEYS[2]),"
            + "redis.call('del',KEYS[1])} 2 # @";
    ask(router(2), named(script), "[:0, $w, :1]");
    pass(100 * MILLI);
    ask(router(1), named("SET # v"), "+OK");
    judge();
  }

  @Test
  void anXreadgroupThatFailsInAScriptReadsNoStream() {
    String script = "EVAL return(redis.pcall(unpack(ARGV))) 0 XREADGROUP GROUP g c STREAMS # @ > >";
    expect("XADD # 1-1 f v; XGROUP CREATE # g 0", "+OK");
    expect(
        script, "-NOGROUP No such key '@' or consumer group 'g' in XREADGROUP with GROUP option");
    expect("XPENDING # g - + 9", "[]");

    expect("XGROUP CREATE @ g 0 MKSTREAM", "+OK");
    expect(script, "[[$#, [[$1-1, [$f, $v]]]]]");
  }
}
