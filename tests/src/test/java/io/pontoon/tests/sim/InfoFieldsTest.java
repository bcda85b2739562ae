package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each field of INFO and MEMORY STATS is measured or is a listed constant; none is invented. */
@Tag("integration")
final class InfoFieldsTest extends AlertConditions {
  private static final Path ROOT = Places.launcher().getParent().getParent();
  private static final String EVERYTHING = "INFO everything health node storage migration options";
  private static final Pattern CODE = Pattern.compile("`([\\w.*-]+)(?::([^`]*))?`");
  private static final Pattern STATS_FIELD = Pattern.compile("\\$([a-z][a-z.-]+), [:$,]([^,\\]]+)");
  private static final Pattern LITERAL =
      Pattern.compile(
          "(?:line|number|fraction|size|put)\\(\\s*(?:to, )?\"([\\w.-]+)\","
              + " (?:-?\\d+L?|\"[^\"]*\"|[A-Z_]+)\\)");

  @Test
  void theManualAccountsForEveryField() throws IOException {
    String page = Files.readString(ROOT.resolve("ops/docs/info.md"));
    int split = page.indexOf("## Constant fields");
    Map<String, String> measured =
        listed(page.substring(page.indexOf("## Measured fields"), split));
    Map<String, String> constants = listed(page.substring(split));
    constants.values().removeIf(value -> value == null);

    start(1, 3, AlertConditions::tiered);
    callAt(router(2), "SET k v EX 100; GET k; INCR k; ARCHIVE START");
    kill(3);
    pass(3 * SECOND);
    Map<String, String> fields = new TreeMap<>();
    callAt(router(2), EVERYTHING)
        .lines()
        .filter(line -> line.contains(":"))
        .forEach(line -> fields.put(line.split(":", 2)[0], line.split(":", 2)[1]));
    STATS_FIELD
        .matcher(call("MEMORY STATS"))
        .results()
        .forEach(field -> fields.put(field.group(1), field.group(2)));
    assertTrue(fields.containsKey("db0") && fields.containsKey("keys.count"), fields::toString);

    assertTrue(fields.containsKey("tiering_reads"), fields::toString);
    Set<String> unlisted = new TreeSet<>();
    fields.forEach((name, value) -> {
      if (constants.containsKey(name)) {
        assertEquals(constants.get(name), value, name);
      } else if (measured.keySet().stream().noneMatch(listed -> matches(listed, name))) {
        unlisted.add(name);
      }
    });
    assertEquals(Set.of(), unlisted, "measure these fields, and list them in info.md");
    Set<String> literals = literalFields();
    literals.removeAll(constants.keySet());
    assertEquals(Set.of(), literals, "list these among the constants in info.md");
  }

  private static boolean matches(String listed, String name) {
    return listed.endsWith("*") ? name.startsWith(listed.replace("*", "")) : listed.equals(name);
  }

  /**
   * Parses a page of the manual: returns the field names in its code spans, each with the value
   * after its colon, if any.
   */
  private static Map<String, String> listed(String text) {
    Map<String, String> fields = new TreeMap<>();
    CODE.matcher(text)
        .results()
        .forEach(field -> fields.putIfAbsent(field.group(1), field.group(2)));
    return fields;
  }

  /** The fields that the sources write with a fixed value. */
  private static Set<String> literalFields() throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> files =
        Files.list(ROOT.resolve("router/src/main/java/io/pontoon/router/command/server"))) {
      for (Path file :
          files
              .filter(each -> each.toString().matches(".*(Info\\w*|MemoryReport)\\.java"))
              .toList()) {
        String source = Files.readString(file);
        LITERAL.matcher(source).results().forEach(field -> names.add(field.group(1)));
        if (file.endsWith("ConstantInfo.java")) {
          Pattern.compile("(?<= )([a-z_0-9]+):")
              .matcher(source.substring(source.indexOf("Map.of")))
              .results()
              .forEach(field -> names.add(field.group(1)));
        }
      }
    }
    assertTrue(
        names.containsAll(List.of("arch_bits", "aof.buffer", "total_forks")), names::toString);
    return names;
  }

  @Test
  void withoutAMajorityInfoShowsTheLastCountInsteadOfNoKeys() {
    start(1);
    call("SET k v; INFO keyspace");
    kill(2, 3);
    for (String info : List.of("INFO", "INFO keyspace", "INFO all")) {
      assertTrue(callAt(router(2), info).matches("(?s).*db0:keys=1,.*# Stale counts, age.*"), info);
    }
    assertTrue(call("INFO persistence").contains("aof_last_write_status:err"));
  }

  @Test
  void aLostGroupIsMissingButLibrariesCanStillConnect() {
    start(1, 3, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    int meta = leader(0).id();
    kill(
        Stream.of(1, 2, 3)
            .map(group -> leader(group).id())
            .filter(id -> id != meta)
            .findFirst()
            .orElseThrow());
    String handshake = callAt(router(2), "INFO");
    assertTrue(handshake.contains("cluster_state:fail") && !handshake.contains("db0"), handshake);
    assertTrue(callAt(router(2), "INFO ALL; INFO").contains("keyspace_age_seconds:-1"));
    assertTrue(call("SHARDS").matches("(?s).*NO_LEADER[^+]* - +-,.*TOTAL.* - +-]"), call("SHARDS"));
    assertTrue(call("INFO storage").contains("key_count:none"));
    assertTrue(call("MEMORY STATS").contains("total.allocated"));
  }

  @Test
  void whatNoNodeHasReportedIsMissing() {
    start(1);
    kill(1, 2, 3);
    String info = call("INFO memory stats persistence replication");
    for (String field : List.of("used_memory", "maxmemory", "keyspace_hits", "aof_current_size")) {
      assertFalse(info.contains("\n" + field + ":"), field);
    }
    assertTrue(
        info.contains("maxmemory_policy:") && info.contains("pontoon_nodes_answered:0"), info);
  }
}
