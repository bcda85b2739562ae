package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.pontoon.common.acl.Permissions;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.client.HealthReport;
import io.pontoon.router.RouterCore;
import io.pontoon.router.console.ConsoleState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Under the condition of every alert, nothing that an operator looks at may look healthy. */
@Tag("integration")
final class VerdictTest extends AlertConditions {
  private ConsoleState console;

  private void startHealthy(Row row) {
    nodeCount = row.nodes();
    start(1, 3, config -> row.settings().apply(config.with(NodeConfig.CLUSTER_REPLICAS, 3)));
    call("REBALANCE START");
    RouterCore observer = router(2).core();
    observer.health().exportMetrics();
    console =
        new ConsoleState(observer.clientGateway().loops(), observer::members, observer.activity());
    await("a healthy cluster", () -> metrics().get("") == 0);
  }

  @Tag("long")
  @ParameterizedTest
  @FieldSource("ROWS")
  void everyViewShowsTheProblem(Row row) {
    String name = row.alert().split(" ", 2)[0];
    int severity = row.alert().endsWith("critical") ? 2 : 1;
    startHealthy(row);
    row.provoke().accept(this);
    long deadline = world.time() + 90 * SECOND;
    while (!(metrics().get(name) >= severity)) {
      assertTrue(world.time() < deadline, () -> row + " is missing in " + call("INFO health"));
      pass(100 * MILLI);
    }
    assertTrue(metrics().get("") > 0);

    String runbook = "ops/docs/runbooks/" + name + ".md";
    JsonObject state = consoleState();
    assertNotEquals("ok", state.get("level").getAsString());
    assertTrue(state.get("problems").toString().contains(runbook), state::toString);
    HealthReport tool = HealthReport.read(text("INFO health").lines().toList());
    assertTrue(tool.text().matches("(?s)(degraded|down): .*" + runbook + ".*"), tool.text());
    for (String doctor : List.of("MEMORY DOCTOR", "LATENCY DOCTOR")) {
      String report = text(doctor);
      assertTrue(report.startsWith("The cluster is ") && report.contains(runbook), report);
    }
    String exported = exporterInput();
    assertTrue(exported.matches("(?s)CLUSTERDOWN.*|.*cluster_health_level:[12].*"), exported);
  }

  @Test
  void maxmemoryIsNamedAndTheVerdictRecovers() {
    startHealthy(new Row("", _ -> {}));
    fill("", 1);
    call("CONFIG SET maxmemory 1mb");
    await("OOM", () -> call("SET k2 v").startsWith("-OOM"));
    String report = text("MEMORY DOCTOR");
    assertTrue(report.startsWith("The cluster is down."), report);
    assertTrue(
        report.contains("Writes are refused with OOM") && report.contains("maxmemory is 1.00M"),
        report);
    assertFalse(report.contains("memory.max"), report);
    assertTrue(exporterInput().contains("cluster_state:fail"));
    call("CONFIG SET maxmemory 0");
    pass(45 * SECOND);
    assertEquals(0, metrics().get(""));
    assertEquals("All nodes have room for more data.", text("MEMORY DOCTOR"));
  }

  @Test
  void aTieredNodeIsHealthyBeyondItsMemoryAndShowsWhereItsDataIs() {
    startHealthy(new Row("", _ -> {}));
    node(3).restartWith(AlertConditions::tiered);
    pass(5 * SECOND);
    fill("", 10);
    pass(45 * SECOND);
    assertEquals("All nodes have room for more data.", text("MEMORY DOCTOR"));
    JsonArray nodes = consoleState().getAsJsonArray("nodes");
    assertFalse(nodes.get(0).getAsJsonObject().has("coldBytes"));
    JsonObject shown = nodes.get(2).getAsJsonObject();
    long cold = shown.get("coldBytes").getAsLong();
    assertTrue(cold > 5 << 20 && shown.get("hotBytes").getAsLong() < 4 << 20, shown::toString);
    assertEquals(cold, node(3).core().metrics().sum(MetricName.TIERING_COLD));
    assertEquals(0, node(1).core().metrics().sum(MetricName.TIERING_COLD));
    String info = text("INFO memory");
    assertTrue(info.contains("tiering_nodes:1\r") && info.contains("cold_bytes:" + cold), info);
  }

  @Test
  void aBackupIsKnownAfterItsRouterHasGone() {
    startHealthy(new Row("", _ -> {}));
    assertFalse(consoleState().has("lastBackup"));
    assertTrue(call("INFO persistence").contains("rdb_last_save_time:0\r"));
    callAt(router(1), "BACKUP END " + "0".repeat(32) + " SAVED");
    long saved = unixMillis();
    pass(6 * SECOND);
    router(1).die(SimProcess.End.KILLED);
    pass(30 * SECOND);
    assertEquals((double) saved, consoleState().get("lastBackup").getAsDouble(), 2_000);
  }

  /** The health metrics, keyed by the label of the series. The overall level has no label. */
  private Map<String, Double> metrics() {
    Map<String, Double> values = new HashMap<>();
    router(2)
        .core()
        .metrics()
        .table()
        .each((name, label, value) -> {
          if (name == MetricName.HEALTH_LEVEL || name == MetricName.HEALTH_PROBLEM) {
            values.put(label, value);
          }
        });
    return values;
  }

  private JsonObject consoleState() {
    CompletableFuture<JsonObject> state = console.shownTo(Permissions.NONE);
    await("the console's state", state::isDone);
    return state.join();
  }

  /** The reply without the character that tells its type. */
  private String text(String command) {
    return callAt(router(2), command).substring(1);
  }

  /**
   * The INFO text that redis_exporter would get: it sends INFO ALL, and a plain INFO if that fails.
   */
  private String exporterInput() {
    String all = text("INFO ALL");
    return all.startsWith("CLUSTERDOWN") ? text("INFO ALL; INFO") : all;
  }
}
