package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that each field of {@code CLIENT LIST} either shows a measured value or is listed in the
 * manual as a constant.
 */
class ClientFieldsTest {
  private static final String OF_REDIS_8_8 =
      "id addr laddr fd name age idle flags db sub psub ssub multi watch qbuf qbuf-free argv-mem"
          + " multi-mem rbs rbp obl oll omem omem-shared omem-unshared tot-mem events cmd user"
          + " redir resp lib-name lib-ver io-thread tot-net-in tot-net-out tot-cmds read-events"
          + " avg-pipeline-len-sum avg-pipeline-len-cnt";

  /**
   * The fields that cannot change in this test, because its simulated router lacks the sockets,
   * loops, users or replicas that they need. ConsistencyTest covers {@code read-cached}, and
   * ActivityTest covers the others.
   */
  private static final Set<String> MEASURED_ELSEWHERE =
      Set.of("laddr", "io-thread", "user", "redir", "read-cached");

  private final RouterWorld world = new RouterWorld();
  private final FrontClient admin = world.client();

  private List<Map<String, String>> list() {
    List<Map<String, String>> clients = new ArrayList<>();
    for (String line : admin.send("CLIENT LIST\r\n").replies().split("[|](?=id=)|\n", -1)) {
      if (line.startsWith("id=")) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String field : line.split(" ", -1)) {
          fields.put(field.split("=", 2)[0], field.split("=", 2)[1]);
        }
        clients.add(fields);
      }
    }
    return clients;
  }

  private long ofNewest(String field) {
    return Long.parseLong(list().getLast().get(field));
  }

  @Test
  void hasTheFieldsOfRedisInTheirOrder() {
    assertTrue(String.join(" ", list().getFirst().keySet()).startsWith(OF_REDIS_8_8));
  }

  @Test
  void everyFieldChangesOrIsADocumentedConstant() throws IOException {
    world
        .client("127.0.0.2")
        .send("HELLO 3 SETNAME a\r\nSELECT 1\r\nCLIENT SETINFO LIB-NAME b\r\n");
    world.client().send("CLIENT SETINFO LIB-VER 1\r\nCONSISTENCY ANY MAXLAG 9\r\n");
    world.index(7);
    world.client().send("GET k\r\n");
    FrontClient late = world.client().reading(false).send("PING\r\n");
    world.pass(2);
    List<Map<String, String>> seen = new ArrayList<>(list());
    late.close();
    world.answering(false);
    for (String commands :
        List.of(
            "SUBSCRIBE a\r\n",
            "PSUBSCRIBE a\r\n",
            "SSUBSCRIBE a\r\n",
            "WATCH a\r\n",
            "MULTI\r\nSET a b\r\n",
            "*2\r\n$3\r\nGET")) {
      world.client().send(commands);
    }
    world.client().send("SET a b\r\n").send("GET a\r\n".repeat(10_000));
    seen.addAll(list());

    Set<String> constant = new TreeSet<>(seen.getFirst().keySet());
    constant.removeIf(name -> seen.stream().map(each -> each.get(name)).distinct().count() > 1);
    constant.removeAll(MEASURED_ELSEWHERE);
    String manual = Files.readString(Path.of("../ops/docs/administration.md"));
    String section = manual.split("## CLIENT LIST", 2)[1].split("\n## ", 2)[0];
    String row = section.lines().filter(line -> line.contains("| Always 0.")).findAny().orElse("");
    assertEquals(quoted(row), constant);
    constant.forEach(name -> assertEquals("0", seen.getFirst().get(name), name));
    Set<String> undocumented = new TreeSet<>(seen.getFirst().keySet());
    undocumented.removeAll(quoted(section));
    assertEquals(Set.of(), undocumented);
  }

  private static Set<String> quoted(String text) {
    return new TreeSet<>(
        Pattern.compile("`([^`]+)`").matcher(text).results().map(each -> each.group(1)).toList());
  }

  @Test
  void countsCommandsAndBytes() {
    FrontClient client = world.client().send("PING\r\nPING\r\n").send("PING\r\n");
    client.replies();
    String info = client.send("CLIENT INFO\r\n").replies();
    assertTrue(
        info.contains(
            " tot-net-in=31 tot-net-out=21 tot-cmds=3 read-events=3 avg-pipeline-len-sum=4"
                + " avg-pipeline-len-cnt=3 "),
        info);
  }

  @Test
  void countsTheMemoryOfATransaction() {
    FrontClient client = world.client().send("MULTI\r\n");
    String set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + "x".repeat(100_000) + "\r\n";
    for (int i = 0; i < 50; i++) {
      client.send(set);
    }
    assertEquals(5e6, (double) ofNewest("multi-mem"), 1e4);
    assertTrue(ofNewest("tot-mem") >= ofNewest("multi-mem"));
    client.send("DISCARD\r\n");
    assertEquals(0, ofNewest("multi-mem"));
  }

  @Test
  void aClientThatDoesNotReadStandsOut() {
    FrontClient client = world.client().send("PING\r\n");
    world.pass(10);
    client.reading(false).send("PING\r\n");
    world.pass(2);
    client.send("PING\r\n");
    world.pass(1);
    assertEquals(3, ofNewest("omem-age"));
    assertEquals("rw", list().getLast().get("events"));
    client.reading(true);
    assertEquals(0, ofNewest("omem-age"));
    assertEquals("r", list().getLast().get("events"));
  }
}
