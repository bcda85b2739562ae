package io.pontoon.tests.http;

import static io.pontoon.tests.http.HttpRouter.basic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.node.server.Node;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.http.HttpRouter.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the REST API with one node and routers in this process. Every response is checked against
 * the OpenAPI description.
 */
@Tag("integration")
final class RestApiTest {
  private static final String OK = "200 {'success':true,'data':'OK'}";
  private static final String NOT_FOUND = "404 {'success':false,'error':'Key not found'}";

  private static Path dir;
  private static Node node;
  private static HttpRouter router;
  private static OpenApi description;

  @BeforeAll
  static void start() throws StartupException {
    dir = Places.newDirectory("rest");
    node = startNode(1, Map.of("cluster.shards", "2", "cluster.replicas", "1"));
    Await.until("the node is ready", Await.PATIENCE, node::isReady);
    router = new HttpRouter(node.peerPort(), Map.of("http.hosts", "db.example"));
    description = new OpenApi(router.send("GET /api/v1/openapi.json", new byte[0]).text());
  }

  private static Node startNode(int id, Map<String, String> settings) throws StartupException {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("node.id", Integer.toString(id));
    all.put("node.port", Integer.toString(Places.freePort()));
    all.put("data-dir", dir.resolve("node" + id).toString());
    all.put("wal.fsync", "os");
    all.put("wal.segment-bytes", "1mb");
    return Node.start(NodeConfig.read(null, Map.of(), all));
  }

  @AfterAll
  static void stop() throws IOException {
    router.close();
    node.close();
    Places.delete(dir);
  }

  private static Response send(String line, byte[] body, String... headers) {
    String[] words = line.split(" ", 2);
    String target = words[1].startsWith("/") ? words[1] : "/api/v1/" + words[1];
    Response response = router.send(words[0] + " " + target, body, headers);
    String type = response.headers().get("content-type");
    description.check(words[0], target, response.status(), type, response.text());
    return response;
  }

  private static Response call(String line, String... headers) {
    return send(line, new byte[0], headers);
  }

  /** Sends a JSON request. Single quotes in the body become double quotes. */
  private static Response json(String line, String body, String... headers) {
    String[] all =
        Stream.concat(Stream.of("Content-Type: application/json"), Stream.of(headers))
            .toArray(String[]::new);
    return send(line, body.replace('\'', '"').getBytes(UTF_8), all);
  }

  private static void assertResponse(int status, String part, Response response) {
    assertTrue(response.status() == status && response.shown().contains(part), response.shown());
  }

  @Test
  void everyDescribedOperationWorks() throws StartupException {
    singleKeys();
    batches();
    cluster();
    membership();
    assertEquals("200 ok\n", call("GET /health").shown());
    assertEquals(OK, call("GET /health", "Accept: application/json").shown());
    assertEquals(200, call("GET openapi.json").status());
    assertEquals(Set.of(), description.operationsWithoutSuccess());
  }

  private static void singleKeys() {
    assertEquals(OK, json("POST set?ttl=900", "{'key':'a/b%c é+','value':'<ü>'}").shown());
    assertEquals(
        "200 {'success':true,'data':{'key':'a/b%c é+','value':'<ü>'}}",
        call("GET get/a/b%25c%20%C3%A9+?consistency=quorum").shown());
    assertEquals(OK, call("DELETE delete/a%2Fb%25c%20é+").shown());
    assertEquals(NOT_FOUND, call("GET get/a/b%25c%20%C3%A9+").shown());
    assertResponse(200, "'code':0", json("PUT keys/k?ttl=900", "{'value':'v'}"));
    assertTrue(Integer.parseInt(router.resp("TTL", "k")) > 0);
    assertResponse(200, "'kvs':[{'key':'k','value':'v',", call("GET keys/k"));
    assertResponse(200, "'success_count':1", call("DELETE keys/k?error_on_not_exists=true"));
    assertResponse(404, "'code':5", call("DELETE keys/k?error_on_not_exists=true"));
    assertResponse(200, "'code':0", call("DELETE keys/k"));
    assertResponse(200, "'code':0", json("PUT key?name=a//../b", "{'value':'v'}"));
    assertEquals("v", router.resp("GET", "a//../b"));
    assertResponse(200, "'key':'a//../b'", call("GET key?name=a%2F%2F..%2Fb"));
    assertResponse(200, "'code':0", call("DELETE key?name=a//../b&error_on_not_exists=true"));
    assertResponse(400, "Key is required", call("GET key"));
  }

  private static void batches() {
    String pairs = "{'kvs':[{'key':'b1','value':'1'},{'key':'b2','value':'2'}]}";
    for (String line : List.of("PUT keys", "POST keys", "POST batch/set?ttl=900")) {
      assertResponse(200, "'success_count':2", json(line, pairs));
    }
    assertTrue(Integer.parseInt(router.resp("TTL", "b2")) > 0);
    String page = "{'prefix':'b','limit':100,'count':2,'items':{'b1':'1','b2':'2'}}";
    assertEquals("200 {'success':true,'data':" + page + "}", call("GET keys?prefix=b").shown());
    assertResponse(200, page, call("GET scan?prefix=b&limit=&consistency=all"));
    assertResponse(200, "'value':'2'", json("POST keys", "{'keys':['b1','b2']}"));
    assertResponse(206, "'code':100", json("POST batch/get", "{'keys':['b1','b3']}"));
    assertResponse(
        206,
        "'success_count':1,'error_count':1,'errors':['Key not found: b3']",
        json("DELETE keys?error_on_not_exists=true", "{'keys':['b1','b3']}"));
    assertResponse(200, "'code':0", json("POST batch/delete", "{'keys':['b2','b3']}"));
    assertEquals("0", router.resp("EXISTS", "b1", "b2"));
  }

  private static void cluster() {
    assertResponse(200, "'leader':'node1','term':", call("GET cluster/status"));
    assertEquals(
        "200 {'success':true,'data':{'leader':'node1'}}", call("GET cluster/leader").shown());
    assertResponse(200, "'id':'node1'", call("GET cluster/members"));
    assertResponse(200, "'healthy':true", call("GET node/health"));
    assertResponse(200, "'leader':'node1'", call("GET node/leader"));
    assertResponse(200, "initiated", call("POST node/transfer-leadership?target=1"));
    assertResponse(
        200, "Leadership transfer initiated", call("POST cluster/transfer-leadership?target=1"));
    assertResponse(404, "no such node", call("POST cluster/transfer-leadership?target=node9"));
    assertResponse(409, "no node", call("POST cluster/join?leader=127.0.0.1:1"));
    assertResponse(400, "cannot leave", json("POST cluster/remove-node", "{'node_id':'node1'}"));
    assertResponse(
        400,
        "'error':'cannot remove self from cluster'",
        json("POST cluster/remove-node", "{'node_id':'router'}"));
  }

  private static void membership() throws StartupException {
    String seed = "127.0.0.1:" + node.peerPort();
    try (Node second = startNode(2, Map.of("cluster.seeds", seed))) {
      Await.until(
          "it has joined",
          Await.PATIENCE,
          () -> call("GET cluster/members").text().contains("node2"));
      String address = "127.0.0.1:" + second.peerPort();
      String body = "{'node_id':'node2','address':'" + address + "'}";
      assertResponse(200, "Successfully added node node2", json("POST cluster/add-node", body));
      assertResponse(
          200,
          "Successfully added node 2",
          send(
              "POST cluster/join?leader=" + seed,
              ("node_id=2&address=" + address).getBytes(UTF_8),
              "Content-Type: application/x-www-form-urlencoded"));
      Response removal = json("POST cluster/remove-node", body);
      while (removal.status() == 202) {
        removal = json("POST cluster/remove-node", body);
      }
      assertResponse(200, "Successfully removed node node2", removal);
    }
  }

  @Test
  void aFailedPreconditionChangesNothing() {
    String absent = "If-None-Match: *";
    String exists = "If-Match: *";
    assertResponse(412, "does not exist", json("PUT keys/if", "{'value':'0'}", exists));
    assertResponse(412, "does not exist", call("DELETE keys/if", exists));
    assertEquals(200, json("PUT keys/if?ttl=900", "{'value':'1'}", absent).status());
    for (String header : List.of(absent, "If-Match: \"tag\"")) {
      assertEquals(412, json("PUT keys/if", "{'value':'2'}", header).status());
      assertEquals(412, json("PUT key?name=if", "{'value':'2'}", header).status());
      assertEquals(412, json("POST set", "{'key':'if','value':'2'}", header).status());
      assertEquals(412, json("PUT keys", "{'kvs':[{'key':'if','value':'2'}]}", header).status());
      assertEquals(412, call("DELETE keys/if", header).status());
      assertEquals(412, call("DELETE delete/if", header).status());
    }
    assertEquals(412, call("GET keys/if", "If-Match: \"tag\"").status());
    assertEquals(304, router.send("GET /api/v1/keys/if", new byte[0], absent).status());
    assertEquals("1", router.resp("GET", "if"));
    assertEquals(200, json("PUT keys/if", "{'value':'3'}", exists).status());
    assertResponse(200, "'value':'3'", call("GET keys/if", "If-None-Match: \"tag\""));
    assertEquals(200, call("DELETE keys/if", exists).status());
    assertEquals("0", router.resp("EXISTS", "if"));
  }

  @Test
  void theCursorAfterALongKeyFitsIntoAUrl() {
    Set<String> keys = new TreeSet<>();
    for (int i = 0; i < 5; i++) {
      keys.add("long:" + "k".repeat(20_000) + i);
    }
    keys.forEach(key -> router.resp("SET", key, "v"));
    List<String> found = new ArrayList<>();
    String cursor = "";
    do {
      JsonObject page =
          call("GET scan?prefix=long:&limit=1&cursor=" + cursor).json().getAsJsonObject("data");
      found.addAll(page.getAsJsonObject("items").keySet());
      cursor = page.has("cursor") ? page.get("cursor").getAsString() : "";
    } while (!cursor.isEmpty());
    assertEquals(List.copyOf(keys), found.stream().sorted().toList());
    keys.forEach(key -> router.resp("DEL", key));
  }

  @Test
  void binaryDataIsKeptOrRefusedButNeverAltered() {
    byte[] value = {0, -1, '\r', '\n'};
    String binary = "application/octet-stream";
    assertEquals(200, send("PUT keys/%FF", value, "Content-Type: " + binary).status());
    assertArrayEquals(value, call("GET keys/%FF", "Accept: " + binary).bytes());
    assertResponse(406, "?encoding=base64", call("GET get/%FF?key_encoding=base64"));
    assertResponse(
        200,
        "{'/w==':'AP8NCg=='}",
        call("GET keys?prefix=%FF&key_encoding=base64&encoding=base64"));
    assertEquals(OK, json("POST set?encoding=base64", "{'key':'x64','value':'aGk='}").shown());
    assertEquals("hi", router.resp("GET", "x64"));
  }

  private static String pairs(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{'key':'" + prefix + i + "','value':''}")
        .collect(Collectors.joining(",", "{'kvs':[", "]}"));
  }

  private static List<String> scan(String query, Runnable afterFirstPage) {
    List<String> keys = new ArrayList<>();
    for (String cursor = ""; cursor != null; ) {
      JsonObject page =
          call("GET keys?limit=7&" + query + "&cursor=" + cursor).json().getAsJsonObject("data");
      assertTrue(page.get("count").getAsInt() <= 7);
      keys.addAll(page.getAsJsonObject("items").keySet());
      if (cursor.isEmpty()) {
        afterFirstPage.run();
      }
      cursor = page.has("cursor") ? page.get("cursor").getAsString() : null;
    }
    return keys;
  }

  @Test
  void aScanReturnsEveryKeyOfALiteralPrefixWhileOthersAreAdded() {
    json("PUT keys", pairs("s*", 40));
    json("PUT keys", pairs("s-", 5));
    List<String> keys = scan("prefix=s*", () -> {});
    assertEquals(40, keys.size());
    assertEquals(40, Set.copyOf(keys).size());
    assertEquals(
        Set.copyOf(keys), Set.copyOf(scan("prefix=s*", () -> json("PUT keys", pairs("o", 5000)))));
  }

  @Test
  void badInputNamesItsCauseAndChangesNothing() {
    String pair = "{'key':'never','value':'v'}";
    assertEquals(
        "400 {'success':false,'error':'Key is required'}",
        json("POST set", "{'value':'v'}").shown());
    for (String body :
        List.of("", "[]", "{key:1}", pair + "x", "{'key':'never','value':1}", "[".repeat(9999))) {
      assertResponse(400, "'error':'Invalid request body'", json("POST set", body));
    }
    assertResponse(400, "surrogate", json("POST set", "{'key':'never','value':'\\ud800'}"));
    assertResponse(400, "ttl must be", json("POST set?ttl=0", pair));
    assertResponse(400, "unknown parameter", json("POST set?tll=5", pair));
    assertResponse(400, "consistency must be", json("POST set?consistency=any", pair));
    assertResponse(400, "'code':3", json("PUT keys", "{'kvs':[" + pair + ",{'value':''}]}"));
    assertResponse(400, "%25", call("GET get/100%"));
    assertResponse(400, "invalid cursor", call("GET keys?cursor=x"));
    assertResponse(413, "larger than", json("POST set", " ".repeat(1 << 20) + pair));
    assertResponse(404, "openapi.json", call("GET nothing"));
    assertEquals("POST", call("GET set").headers().get("allow"));
    router.resp("RPUSH", "list", "x");
    assertResponse(409, "WRONGTYPE", call("GET get/list"));
    assertEquals(NOT_FOUND, call("GET get/never").shown());
  }

  @Test
  void webPagesAndForwardedRequestsAreRefused() {
    String pair = "{'key':'page','value':'v'}";
    assertResponse(403, "origin", json("POST set", pair, "Origin: http://other.example"));
    assertResponse(403, "origin", json("POST set", pair, "Host: localhost:1", "Origin: null"));
    assertResponse(403, "origin", call("GET get/page", "Sec-Fetch-Site: same-site"));
    assertResponse(403, "http.hosts", json("POST set", pair, "Host: other.example:80"));
    assertResponse(403, "http.api=on", json("POST set", pair, "X-Forwarded-For: 192.0.2.1"));
    assertResponse(
        415, "Content-Type", send("POST set", pair.getBytes(UTF_8), "Content-Type: text/plain"));
    for (String host : List.of("DB.example:80", "[::1]:80", "localhost")) {
      assertEquals(NOT_FOUND, call("GET get/page", "Host: " + host).shown());
    }
  }

  @Test
  void protectedModeAppliesWhenTheApiIsOpened() throws Exception {
    try (HttpRouter open = new HttpRouter(node.peerPort(), Map.of("http.api", "on"))) {
      String line = "GET /api/v1/get/absent";
      assertResponse(403, "protected mode", open.send(line, new byte[0], "Via: 1.1 proxy"));
      assertEquals(NOT_FOUND, open.send(line, new byte[0]).shown());
    }
  }

  @Test
  void theConsoleHasTheSameLoginAndGuards() {
    router.resp("ACL", "SETUSER", "bob", "on", ">pw", "+info");
    Response page = call("GET /", basic("bob:pw"), "Sec-Fetch-Site: cross-site");
    assertResponse(200, "console/app.js", page);
    assertTrue(page.headers().get("content-security-policy").contains("frame-ancestors 'none'"));
    assertResponse(403, "NOPERM", call("GET /console/state", basic("bob:pw")));
    assertResponse(403, "origin", call("GET /console/state", "Sec-Fetch-Site: cross-site"));
    assertResponse(403, "http.hosts", call("GET /", "Host: other.example"));
    assertResponse(200, "All 2 groups are serving", call("GET /console/state"));
  }

  @Test
  void rateLimitsApply() throws Exception {
    Map<String, String> limit = Map.of("limit.address.commands", "1");
    try (HttpRouter limited = new HttpRouter(node.peerPort(), limit)) {
      Response response = limited.send("GET /api/v1/get/absent", new byte[0]);
      for (int i = 0; i < 1000 && response.status() == 404; i++) {
        response = limited.send("GET /api/v1/get/absent", new byte[0]);
      }
      assertResponse(429, "RATELIMITED", response);
    }
  }

  @Test
  void eachRequestOfAConnectionHasItsOwnUser() {
    router.resp("ACL", "SETUSER", "ann", "on", ">pw", "~ann:*", "+@string", "+@transaction");
    String ann = basic("ann:pw");
    assertEquals(OK, json("POST set", "{'key':'ann:1','value':'v'}", ann).shown());
    assertResponse(403, "NOPERM", call("GET get/other", ann));
    assertResponse(403, "NOPERM", call("POST cluster/transfer-leadership?target=1", ann));
    String mixed = "{'kvs':[{'key':'ann:2','value':''},{'key':'other','value':''}]}";
    assertResponse(403, "NOPERM", json("PUT keys?ttl=9", mixed, ann));
    assertEquals(NOT_FOUND, call("GET get/ann:2", ann).shown());
    assertEquals(NOT_FOUND, call("GET get/other").shown());
    assertResponse(401, "Basic", call("GET get/other", "Authorization: Bearer x"));
    assertEquals(200, call("GET get/ann:1", ann).status());
    router.resp("ACL", "SETUSER", "ann", "resetpass", ">new");
    assertResponse(401, "WRONGPASS", call("GET get/ann:1", ann));
  }

  @Tag("long")
  @Test
  void theOneShotVerbsWorkOverHttp() {
    String server = "--server=http://127.0.0.1:" + router.port();
    try (Launcher launcher = new Launcher("verbs")) {
      assertEquals("OK\n", launcher.run("set", server, "verb/*é//a b", "v 1", "EX", "99").out());
      assertEquals(1, launcher.run("set", server, "verb/*é//a b", "w", "NX").exit());
      assertEquals("v 1\n", launcher.run("get", server, "verb/*é//a b").out());
      assertTrue(launcher.run("range-scan", server, "verb/*é").out().contains("v 1"));
      assertEquals("node1\n", launcher.run("leader", server).out());
      assertTrue(launcher.run("status", server).out().contains("is_leader=true"));
      assertEquals("deleted 1\n", launcher.run("delete", server, "verb/*é//a b", "none").out());
      assertEquals("deleted 0\n", launcher.run("delete", server, "none").out());
      assertTrue(launcher.run("get", server, "none").err().contains("key not found"));
      assertTrue(launcher.run("cli", server, "PING").err().contains("Redis port"));
    }
  }
}
