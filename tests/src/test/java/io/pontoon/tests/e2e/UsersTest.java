package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.acl.PasswordHash;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that was started with an ACL file, as its clients and its operator meet it. */
@Tag("integration")
class UsersTest {
  /** In every password that must not show anywhere. */
  private static final String PLANTED = "pl4nted";

  private static final String PASSWORD = PLANTED + "-of-default";
  private static final String FILE = "user default on >" + PASSWORD + " ~* &* +@all\n";
  private static final int TEXT_PORT = Places.freePort();
  private static final int METRICS_PORT = Places.freePort();

  private static Path dir;
  private static DevServer server;

  private final List<RespConnection> open = new ArrayList<>();
  private RespConnection admin;

  @BeforeAll
  static void start() throws IOException {
    dir = Places.newDirectory("users");
    Files.writeString(dir.resolve("users.acl"), FILE);
    server =
        new DevServer(
            "aclfile=" + dir.resolve("users.acl"),
            "backup.dir=" + dir,
            "signup=on",
            "limit.overrides=user:hoarder memory=1mb",
            "text.port=" + TEXT_PORT,
            "metrics.port=" + METRICS_PORT);
  }

  @AfterAll
  static void stop() {
    server.close();
    Places.delete(dir);
  }

  @BeforeEach
  void logIn() {
    admin = as("default", PASSWORD);
  }

  @AfterEach
  void disconnect() {
    open.forEach(RespConnection::close);
  }

  private RespConnection connect(int port) {
    open.add(RespConnection.open(port));
    return open.getLast();
  }

  private RespConnection as(String user, String password) {
    RespConnection client = connect(server.port());
    assertEquals("OK", client.call("AUTH", user, password).text());
    return client;
  }

  /** A new user with these rules, logged in. */
  private RespConnection user(String name, String rules) {
    assertEquals("OK", call(admin, "ACL SETUSER " + name + " on nopass " + rules).text());
    return as(name, "any");
  }

  private static Reply call(RespConnection client, String line) {
    return client.call(line.split(" "));
  }

  private static void assertError(String beginning, Reply reply) {
    assertTrue(reply.isError() && reply.text().startsWith(beginning), reply.toString());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Test
  void nothingIsServedBeforeALoginAndAllThatIsPipelinedBehindIt() {
    for (int port : new int[] {server.port(), server.clientPort()}) {
      RespConnection client = connect(port);
      for (String line :
          List.of("PING", "GET k", "INFO", "NODES", "CONSISTENCY ANY GET k", "HELLO 3")) {
        assertError("NOAUTH", call(client, line));
      }
      String large = "v".repeat(20_000);
      client.send(bytes("AUTH wrong\r\nSET k 1\r\nAUTH " + PASSWORD + "\r\n"));
      client.send("SET", "k", large);
      client.send(bytes("STRLEN k\r\nRESET\r\nGET k\r\n"));
      assertError("WRONGPASS", client.read());
      assertError("NOAUTH", client.read());
      assertEquals(
          "OK OK 20000 RESET",
          String.join(" ", Stream.generate(client::read).limit(4).map(Reply::text).toList()));
      assertError("NOAUTH", client.read());
      client.send(bytes("*2\r\n$4\r\nAUTH\r\n$20000\r\n"));
      assertError("ERR Protocol error: unauthenticated bulk length", client.read());
    }
  }

  @Test
  void openConnectionsLoseWhatTheirUserLoses() {
    RespConnection plain = user("loser", "~* &* +@all");
    RespConnection queued = as("loser", "any");
    RespConnection waiting = as("loser", "any");
    RespConnection subscribed = as("loser", "any");
    RespConnection atNode = connect(server.clientPort());
    Await.until(
        "the node knows the user", Await.PATIENCE, () -> !call(atNode, "AUTH loser any").isError());
    call(queued, "MULTI");
    call(queued, "SET lost 1");
    call(subscribed, "SUBSCRIBE news");
    waiting.send("BLPOP", "lost:queue", "0");
    Await.until(
        "it waits", Await.PATIENCE, () -> call(admin, "CLIENT LIST").text().contains("flags=b"));

    call(admin, "ACL SETUSER loser resetkeys ~kept resetchannels");
    assertError("NOPERM", call(plain, "GET lost"));
    assertError("EXECABORT Transaction discarded because of: NOPERM", call(queued, "EXEC"));
    assertError("NOPERM", waiting.read());
    assertEquals("", subscribed.readToEnd());
    assertEquals(0, call(admin, "EXISTS lost").number());
    Await.until("the node knows", Await.PATIENCE, () -> call(atNode, "GET lost").isError());
    assertEquals(
        "lost",
        call(admin, "ACL LOG 3").parts().stream()
            .map(entry -> entry.parts().get(7).text())
            .filter("lost"::equals)
            .findAny()
            .orElse(""));

    assertEquals(1, call(admin, "ACL DELUSER loser nobody").number());
    assertEquals("", plain.readToEnd());
    assertEquals("", atNode.readToEnd());
  }

  @Test
  void aScriptLearnsWhatItsUserMayDoAndKeepsWhatItDidBeforeADenial() {
    RespConnection client = user("scripter", "~{s}* +eval +get +set");
    String script = "return {redis.acl_check_cmd('get', '{s}a'), redis.acl_check_cmd('get', 'b')}";
    for (String[] call :
        List.of(new String[] {"EVAL", script, "1", "{s}"}, new String[] {"EVAL", script, "0"})) {
      assertEquals(
          List.of(false, true), client.call(call).parts().stream().map(Reply::isNil).toList());
    }
    assertError(
        "ERR ACL failure in script",
        client.call(
            "EVAL", "redis.call('set', KEYS[1], 1) redis.call('del', KEYS[1])", "1", "{s}a"));
    assertEquals("1", call(client, "GET {s}a").text());
  }

  /** The command takes the last of several destinations. */
  @Test
  void aDestinationThatIsNamedTwiceIsNoWayAroundAKeyPattern() {
    RespConnection client = user("mapper", "~{g}own* +@all");
    call(client, "GEOADD {g}own 0 0 here");
    call(client, "RPUSH {g}ownlist 1");
    call(client, "GEORADIUS {g}own 0 0 9 km STORE {g}own2 STORE {g}other");
    call(client, "GEORADIUSBYMEMBER {g}own here 9 km STOREDIST {g}own2 STOREDIST {g}other");
    call(client, "SORT {g}ownlist STORE {g}own2 STORE {g}other");
    assertEquals(0, call(admin, "EXISTS {g}other").number());
    call(admin, "ACL SETUSER mapper ~STREAMS");
    assertError("NOPERM", call(client, "XREADGROUP COUNT 1 GROUP STREAMS {g}own STREAMS other >"));
    assertError("NOPERM", call(client, "CLIENT OUTCOME x"));
  }

  /** Each script is new, and so is compiled before it is sent: the user may go in between. */
  @Test
  void theScriptOfADeletedUserGainsNothing() {
    for (int round = 0; round < 6; round++) {
      RespConnection client = user("doomed", "~{d}own +eval +set");
      for (int i = 0; i < 200; i++) {
        client.send(
            "EVAL",
            "return redis.pcall('set', '{d}other', " + (200 * round + i) + ")",
            "1",
            "{d}own");
      }
      call(admin, "ACL DELUSER doomed");
    }
    assertEquals(0, call(admin, "EXISTS {d}other").number());
  }

  @Test
  void whoSignsUpUnderANameDoesNotGetWhatItIsGivenLater() {
    RespConnection squatter = connect(server.port());
    assertEquals("OK", call(squatter, "SIGNUP shop evil").text());
    assertError("NOPERM", call(squatter, "FUNCTION FLUSH"));
    assertError("ERR a client has signed up", call(admin, "ACL SETUSER shop on >good +@all"));
    assertEquals("OK", call(admin, "ACL SETUSER shop reset on >good ~* +@all -del").text());
    assertEquals("", squatter.readToEnd());
    assertError("NOPERM", call(as("shop", "good"), "DELETE k"));
  }

  @Test
  void aBrowserCannotBeTrickedIntoUsingTheTextPort() {
    assertEquals("LOGIN or SIGNUP\n", dialogue("POST / HTTP/1.1", "", "SIGNUP", "web", "x"));
  }

  @Test
  void usersWithPrivateKeyspacesSeeNothingOfEachOther() {
    RespConnection ann = user("ann", "keyspace=ann ~* +@all");
    RespConnection bob = user("bob", "keyspace=bob ~* +@all");
    call(admin, "SET name common");
    call(ann, "MSET name Ann age 7");
    call(ann, "RPUSH jobs 1 2 3");
    call(ann, "XADD log 1-1 f v");
    assertTrue(call(bob, "GET name").isNil());
    assertEquals(List.of(), call(bob, "KEYS *").parts());
    assertEquals("Ann", call(admin, "GET keyspace:ann:name").text());
    assertEquals(List.of("name"), call(ann, "KEYS n*").texts());
    List<String> scanned = new ArrayList<>();
    String cursor = "0";
    do {
      List<Reply> page = call(ann, "SCAN " + cursor + " COUNT 1000").parts();
      cursor = page.getFirst().text();
      scanned.addAll(page.getLast().texts());
    } while (!cursor.equals("0"));
    assertEquals(List.of("age", "jobs", "log", "name"), scanned.stream().sorted().toList());
    assertEquals(List.of("jobs", "1"), call(ann, "BLPOP none jobs 0").texts());
    assertEquals(
        List.of("jobs", "2"),
        ann.call("EVAL", "return redis.call('blpop', KEYS[1], 0)", "1", "jobs").texts());
    assertTrue(bob.call("EVAL", "return redis.call('get', 'name')", "0").isNil());
    call(ann, "MULTI");
    call(ann, "GET name");
    call(ann, "BLPOP jobs 0");
    assertEquals(List.of("jobs", "3"), call(ann, "EXEC").parts().getLast().texts());
    assertEquals(
        "log", call(ann, "XREAD STREAMS log 0").parts().getFirst().parts().getFirst().text());
    for (String line :
        List.of(
            "FLUSHALL",
            "RANDOMKEY",
            "DBSIZE",
            "SWAPDB 0 1",
            "MONITOR",
            "CLIENT TRACKING on",
            "CLUSTER GETKEYSINSLOT 1 1",
            "ACL SETUSER bob resetkeyspace",
            "FUNCTION FLUSH",
            "CLIENT OUTCOME x")) {
      assertError("NOPERM", call(bob, line));
    }
    assertError("ERR GET option of SORT denied", call(bob, "SORT jobs GET *"));
  }

  @Test
  void aFullPrivateKeyspaceRefusesOnlyItsOwnGrowth() {
    RespConnection hoarder = user("hoarder", "keyspace=hoard ~* +@all");
    String element = "e".repeat(10_000);
    int pushed = 0;
    while (pushed < 1_000 && !hoarder.call("RPUSH", "l" + pushed % 7, element).isError()) {
      pushed++;
    }
    assertTrue(pushed > 80 && pushed < 130, pushed + " elements of 10 kB");
    assertEquals("OK", call(admin, "SET beside hoard").text());
    assertEquals(7, call(hoarder, "DEL l0 l1 l2 l3 l4 l5 l6").number());
    awaitReply(hoarder, "SETRANGE sparse 5000000 x", false);
    awaitReply(hoarder, "SET k v", true);
    assertError("OOM", hoarder.call("EVAL", "return redis.call('SET', 'k', 'v')", "0"));
    assertEquals("x", call(hoarder, "GETRANGE sparse -1 -1").text());
    assertEquals(1, call(hoarder, "DEL sparse").number());
    awaitReply(hoarder, "SET k v", false);
    call(admin, "DEL beside keyspace:hoard:k");
  }

  private static void awaitReply(RespConnection client, String line, boolean isRefused) {
    Await.until(line, Await.PATIENCE, () -> call(client, line).isError() == isRefused);
  }

  @Test
  void theTextPortSignsUpAndLogsIn() {
    assertEquals(
        """
        LOGIN or SIGNUP
        LOGIN or SIGNUP
        Enter username: Enter password: User created successfully
        OK
        one
        1
        OK
        """,
        dialogue("GET k", "SIGNUP", "user1", PLANTED + "1", "SET k one", "GET k", "HAS k"));
    assertEquals(
        """
        LOGIN or SIGNUP
        Enter username: Enter password: ERR user 'user1' exists already
        Enter username: Enter password: User created successfully
        ERR no such key
        Enter username: Enter password: Login successful
        OK
        0
        OK
        """,
        dialogue(
            "SIGNUP",
            "user1",
            "x",
            "SIGNUP",
            "user2",
            "y",
            "GET k",
            "LOGIN",
            "user1",
            PLANTED + "1",
            "DELETE k",
            "HAS k"));
  }

  private String dialogue(String... lines) {
    RespConnection client = connect(TEXT_PORT);
    client.send(bytes(String.join("\n", lines) + "\nQUIT\n"));
    return client.readToEnd();
  }

  @Test
  void metricsWantAUserWhoMayCallInfoAndProbesNone() throws Exception {
    call(admin, "ACL SETUSER scraper on >s +info");
    call(admin, "ACL SETUSER reader on >r +get");
    assertEquals(401, page("/metrics", null).statusCode());
    assertEquals(401, page("/metrics", "scraper:wrong").statusCode());
    assertEquals(401, page("/metrics", "reader:r").statusCode());
    assertEquals(200, page("/metrics", "scraper:s").statusCode());
    assertEquals(200, page("/health", null).statusCode());
  }

  @Test
  void wrongPasswordsAtMetricsAreLoggedCountedAndThrottled() throws Exception {
    call(admin, "ACL SETUSER guessed on >g +info");
    call(admin, "ACL SETUSER counter on >c +info");
    for (String user : List.of("guessed", "unknown")) {
      long before = authFailures();
      long deniedBefore = deniedLogins();
      for (int i = 0; i < 10; i++) {
        assertEquals(401, page("/metrics", user + ":wrong").statusCode());
      }
      assertEquals(429, page("/metrics", user + ":g").statusCode());
      assertEquals(before + 10, authFailures());
      assertEquals(deniedBefore + 10, deniedLogins());
      assertTrue(admin.call("ACL", "LOG", "1").toString().contains(user));
    }
  }

  private long deniedLogins() {
    String stats = call(admin, "INFO stats").text();
    return Long.parseLong(stats.replaceAll("(?s).*acl_access_denied_auth:(\\d+).*", "$1"));
  }

  private static long authFailures() throws Exception {
    return page("/metrics", "counter:c")
        .body()
        .lines()
        .filter(line -> line.startsWith("pontoon_auth_failures_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static HttpResponse<String> page(String path, String credentials) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + METRICS_PORT + path));
    if (credentials != null) {
      request.header(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(bytes(credentials)));
    }
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  @Tag("long")
  void aChangedFileIsFollowedAndWhatCommandsDidOutlivesARestart() throws IOException {
    Path file = dir.resolve("users.acl");
    Files.writeString(file, FILE + "user kept on >1 +ping\nuser dropped on >1 +ping\n");
    Await.until("it is read", Await.PATIENCE, () -> !call(admin, "ACL GETUSER dropped").isNil());
    Files.writeString(file, FILE + "user kept on >2 +ping\n");
    Await.until(
        "it is read again", Await.PATIENCE, () -> call(admin, "ACL GETUSER dropped").isNil());
    Await.until(
        "all have it in the map", Await.PATIENCE, () -> timesInForce("[default, kept]") == 2);
    call(admin, "ACL SETUSER kept resetpass >3");
    call(admin, "ACL SETUSER added on >4");

    server.restart();
    assertError("NOAUTH", call(connect(server.port()), "PING"));
    as("kept", "3");
    as("added", "4");
    assertEquals("OK", call(as("default", PASSWORD), "ACL LOAD").text());
    assertError("WRONGPASS", call(connect(server.port()), "AUTH added 4"));
    as("kept", "2");
  }

  private static long timesInForce(String users) {
    return Processes.read(server.data().resolve("log"))
        .lines()
        .filter(line -> line.contains(users + " are applied"))
        .count();
  }

  @Test
  void aPlantedPasswordShowsNowhere() throws Exception {
    call(admin, "CONFIG SET slowlog-log-slower-than 0");
    RespConnection monitor = as("default", PASSWORD);
    call(monitor, "MONITOR");
    StringBuilder shown = new StringBuilder();
    RespConnection client = as("default", PASSWORD);
    for (String line :
        List.of(
            "ACL SETUSER p on >% ~* +@all",
            "ACL SETUSER p <%-not",
            "ACL SETUSER p (>%)",
            "AUTH p %-wrong",
            "HELLO 2 AUTH p %",
            "CONSISTENCY ANY AUTH p %",
            "CONFIG SET masterauth %",
            "CONFIG SET timeout 0 requirepass %",
            "SIGNUP q %",
            "RESET")) {
      shown.append(call(client, line.replace("%", PLANTED)));
    }
    call(admin, "CONFIG SET requirepass " + PASSWORD);
    assertFalse(call(admin, "BACKUP PATH dump.rdb").isError());
    for (String line :
        List.of(
            "SLOWLOG GET -1",
            "ACL LIST",
            "ACL LOG",
            "CONFIG GET *",
            "CLIENT LIST",
            "INFO everything",
            "ECHO end")) {
      shown.append(call(admin, line));
    }
    for (String line = ""; !line.contains("\"end\""); shown.append(line)) {
      line = monitor.read().text();
    }
    shown.append(page("/metrics", "default:" + PASSWORD).body());
    shown.append(Processes.commandLine(server.pid())).append(server.logs());
    try (Stream<Path> files = Files.walk(server.data())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertHidden(Files.readString(file, StandardCharsets.ISO_8859_1), file.toString());
      }
    }
    assertTrue(shown.indexOf("(redacted)") > 0 && shown.indexOf("pontoon_auth_failures_total") > 0);
    assertHidden(shown.toString(), shown.toString());
    call(admin, "CONFIG SET slowlog-log-slower-than 10000");
  }

  private static void assertHidden(String text, String where) {
    assertFalse(text.contains(PLANTED), where);
    assertFalse(
        text.contains(HexFormat.of().formatHex(PasswordHash.digest(bytes(PLANTED)))), where);
  }
}
