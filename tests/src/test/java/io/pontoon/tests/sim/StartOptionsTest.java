package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.AuthConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.search.SearchSetting;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which value of an option wins: a start value, or that of CONFIG SET. */
@Tag("integration")
class StartOptionsTest extends Scenario {
  private void restart(Map<String, String> options) {
    router(1).die(SimProcess.End.KILLED);
    router(1).reconfigure(world.plan().routerConfig().withOptions(options));
    router(1).start();
  }

  private void checkOption(String name, String value) {
    pass(3 * SECOND);
    assertEquals(Optional.of(value), router(2).core().settings().find(name));
  }

  private void checkHas(String line, String part) {
    String reply = call(line);
    assertTrue(reply.contains(part), line + ": " + reply);
  }

  @Test
  void allOptionsOfTheTablesCanBeGivenAtOnce() {
    Map<String, String> options = new TreeMap<>();
    ConfigOption.all().values().stream()
        .filter(option -> option.scope().isSettable())
        .forEach(option -> options.put(option.name(), option.defaultValue()));
    for (SearchSetting option : SearchSetting.values()) {
      if (!option.isFixed()) {
        options.put(option.configName(), option.initial());
      }
    }
    options.putAll(Map.of("search-default-dialect", "3", "maxclients", "77", "hz", "33"));
    routerSettings = config -> config.withOptions(options);
    start(1);

    ClusterSettings settings = router(2).core().settings();
    options.forEach((name, value) -> {
      ConfigOption option = ConfigOption.find(name);
      if (option != null && option.scope().isOfCluster()) {
        assertEquals(Optional.of(value), settings.find(name), name);
        assertFalse(settings.isFoundingDefault(name), name);
      }
    });
    checkHas("CONFIG GET search-default-dialect", "3");
    checkHas("CONFIG GET maxclients", "77");
    checkHas("INFO options", "hz");
    assertEquals(Optional.empty(), BackupOptions.carried(settings).startValue("hz"));
  }

  @Test
  void theLaterChangeWinsAndARestartIsNoChange() {
    start(1);
    restart(Map.of("hz", "20", "slowlog-max-len", "5", "search-timeout", "700"));
    checkOption("hz", "20");

    check("CONFIG SET hz 30 slowlog-max-len 6", "+OK");
    check("CONFIG SET search-timeout 800", "+OK");
    restart(Map.of("hz", "20", "slowlog-max-len", "7", "search-timeout", "700"));
    checkOption("hz", "30");
    checkOption("slowlog-max-len", "7");
    checkHas("CONFIG GET search-timeout", "800");

    restart(Map.of());
    checkOption("slowlog-max-len", "7");
  }

  @Test
  void anOptionOfSearchDoesNotHoldUpTheLimitThatMakesRoomForIt() {
    start(1);
    check("SET k v", "+OK");
    check("CONFIG SET maxmemory 1", "+OK");
    pass(3 * SECOND);
    checkHas("CONFIG SET search-timeout 700", "OOM");
    restart(Map.of("maxmemory", "0", "search-timeout", "700"));
    checkOption("maxmemory", "0");
    checkHas("CONFIG GET search-timeout", "700");
  }

  @Test
  void runningRoutersThatDisagreeDoNotFight() {
    routerSettings = config -> config.withOptions(Map.of("hz", "20"));
    start(1);
    restart(Map.of("hz", "21"));
    checkOption("hz", "21");
    long revision = router(2).core().settings().revision();
    checkOption("hz", "21");
    assertEquals(revision, router(2).core().settings().revision());
  }

  @Test
  void noWriteIsExecutedBeforeTheStartValuesAreInForce() {
    start(1);
    restart(Map.of("default-expiry", "1000"));
    Supplier<String> reply;
    do {
      pass(MILLI / 10);
      Supplier<String> asked =
          router(1).core() == null ? () -> "" : ask(router(1), "SET k v", null);
      await("a reply", () -> asked.get() != null);
      reply = asked;
    } while (!reply.get().equals("+OK"));
    check("TTL k", ":1000");
  }

  @Test
  void beforeTheUpgradeHasFinishedTheyWaitAndClientsAreServed() {
    routerSettings =
        config -> config.withOptions(Map.of("hz", "20")).with(AuthConfig.REQUIREPASS, "pw");
    start(1, config -> config.with(NodeConfig.CLUSTER_VERSION, 9));
    checkHas("GET k", "LOADING");
    pass(5 * SECOND);
    checkHas("AUTH pw; CONFIG GET hz", "10");
    call("AUTH pw; UPGRADE FINISH");
    checkOption("hz", "20");
  }

  @Test
  void helloAndClusterNameAZoneOnlyOnceItIsAnnounced() {
    routerSettings = config -> config.with(RouterConfig.ZONE, "eu-1a");
    start(1);
    checkHas("INFO server", "availability_zone:eu-1a");
    checkHas("CONFIG GET availability-zone", "eu-1a");
    String[] others = {"HELLO", "CLUSTER SLOTS", "CLUSTER SHARDS"};
    for (String line : others) {
      assertFalse(call(line).contains("zone"), line);
    }

    check("CONFIG SET availability-zone eu-1b", "+OK");
    checkHas("INFO server", "availability_zone:eu-1b");
    for (String line : others) {
      assertTrue(call(line).matches("(?s).*availability[-_]zone\\W+eu-1b.*"), line);
    }
    checkHas("CONFIG SET leader-zone a/b", "a zone has up to 64 letters");
  }
}
