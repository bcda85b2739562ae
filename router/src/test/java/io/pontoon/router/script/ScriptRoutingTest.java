package io.pontoon.router.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.ScriptRefusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Invocation;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScriptRoutingTest {
  private static final NodeInfo NODE =
      new NodeInfo(
          1, "127.0.0.1", 7001, ClientPorts.NONE, "", NodeInfo.UNKNOWN, NodeInfo.State.ACTIVE);
  private static final long SECOND = 1_000_000_000;
  private static final String SOURCE = "return redis.call('incr', KEYS[1]) --" + " long".repeat(40);
  private static final Args ONE_KEY = args(SOURCE, "1", "k");

  private final ScriptRouting routing = new ScriptRouting(CommandTable.standard());
  private final Invocation call = invocation(ONE_KEY, false);
  private final ScriptContext oneGroup = context(1, ClusterVersion.CURRENT, 0, false);

  private static Args args(String... words) {
    return Args.of(Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toList());
  }

  private static Invocation invocation(Args eval, boolean readOnly) {
    Script script = Script.compile(eval.bytes(0));
    return Invocation.of(script, script.function(""), eval, 1, readOnly);
  }

  private static ScriptContext context(int groups, int version, long now, boolean readsReplicas) {
    RouteTable routes =
        new RouteTable(Bootstrap.map("test", List.of(NODE), groups, 1, 150).founded(version));
    return new ScriptContext(
        routes,
        now,
        0,
        User.OPEN_DEFAULT.permissions(),
        false,
        readsReplicas,
        ScriptRouting.ROUTER);
  }

  private GroupRequest request(boolean mayBeOvertaken) {
    return routing.request(call, ONE_KEY, 1, oneGroup, mayBeOvertaken);
  }

  private static boolean carriesSource(GroupRequest request) {
    return request.args().length(ScriptRequest.SOURCE) > 0;
  }

  @Test
  void aScriptWithoutKeysGoesToTheOnlyGroupIfThatMayGiveItAllKeys() {
    Args eval = args("return 1", "0");
    Invocation writes = invocation(eval, false);
    ScriptContext atReplicas = context(1, ClusterVersion.CURRENT, 0, true);

    assertEquals(1, routing.group(writes, oneGroup));
    assertEquals(1, routing.group(writes, atReplicas));
    assertEquals(ScriptRouting.ROUTER, routing.group(invocation(eval, true), atReplicas));
    assertEquals(
        ScriptRouting.ROUTER, routing.group(writes, context(2, ClusterVersion.CURRENT, 0, false)));
    assertEquals(ScriptRouting.ROUTER, routing.group(writes, context(1, 5, 0, false)));
  }

  @Test
  void aClusterOfVersion5GetsNoNewFlag() {
    Args old = routing.request(call, ONE_KEY, 1, context(1, 5, 0, false), false).args();

    assertFalse(ScriptRequest.has(old, ScriptRequest.WHOLE_GROUP));
    assertTrue(ScriptRequest.has(request(false).args(), ScriptRequest.WHOLE_GROUP));
  }

  @Test
  void onlyManyRefusalsKeepAScriptFromItsGroupAndOnlyForASecond() {
    for (int i = 0; i < 100; i++) {
      assertFalse(request(false).refused(ScriptRefusal.NOT_LOCAL, 0));
      assertFalse(request(false).refused(ScriptRefusal.LOCKED, 0));
      assertEquals(1, routing.group(call, oneGroup));
      request(false).finished();
    }
    for (int i = 0; i < 8; i++) {
      request(false).refused(ScriptRefusal.NOT_LOCAL, 0);
    }

    assertEquals(ScriptRouting.ROUTER, routing.group(call, oneGroup));
    assertEquals(1, routing.group(call, context(1, ClusterVersion.CURRENT, SECOND, false)));
  }

  @Test
  void aSourceIsStoredAtItsSecondCallAndSentAgainWhenItIsMissing() {
    GroupRequest first = request(false);
    assertFalse(ScriptRequest.has(first.args(), ScriptRequest.STORE));
    first.finished();
    GroupRequest second = request(false);
    assertTrue(ScriptRequest.has(second.args(), ScriptRequest.STORE));
    second.finished();
    GroupRequest third = request(false);

    assertFalse(carriesSource(third));
    assertTrue(carriesSource(request(true)));
    assertTrue(carriesSource(routing.request(call, ONE_KEY, 2, oneGroup, false)));
    assertTrue(third.refused(ScriptRefusal.NO_SOURCE, 0));
    assertTrue(carriesSource(request(false)));
  }

  @Test
  void aScriptIsNotPipelinedForAUserWhoMayBeDeniedOneOfItsCalls() {
    request(false).finished();
    assertTrue(mayPipelineWith("~k", "+incr"));
    assertFalse(mayPipelineWith("~k", "+get"));
    assertFalse(mayPipelineWith("%R~k", "+incr"));
  }

  private boolean mayPipelineWith(String... rules) {
    Permissions permissions = User.stored("user", List.of(rules)).permissions();
    return routing.mayPipeline(
        call,
        new ScriptContext(
            oneGroup.routes(), 0, 0, permissions, false, false, ScriptRouting.ROUTER));
  }

  @Test
  void aScriptIsPipelinedFromItsFirstSuccessUntilItExceedsItsBudget() {
    assertFalse(routing.mayPipeline(call, oneGroup));
    request(false).finished();
    assertTrue(routing.mayPipeline(call, oneGroup));
    assertFalse(routing.mayPipeline(invocation(args(SOURCE, "2", "a", "b"), false), oneGroup));
    request(true).refused(ScriptRefusal.OVER_BUDGET, 0);
    assertFalse(routing.mayPipeline(call, oneGroup));
  }
}
