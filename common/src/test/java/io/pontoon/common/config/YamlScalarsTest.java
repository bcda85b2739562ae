package io.pontoon.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlScalarsTest {
  private static final String HASH = "#" + "5e88".repeat(16);

  @TempDir private Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "!s3cret",
        "!s3cret rest",
        "!!s3cret",
        "!",
        "!!str",
        "!!null s3cret",
        "!!binary s3cret",
        "&s3cret",
        "*s3cret",
        "#s3cret",
        "first #s3cret",
        "\uD83D\uDE00\uD83D\uDE00 #s3cret",
        "",
        "~",
        "null",
        "NULL",
        "|",
        ">-",
        "' '"
      })
  void aPasswordThatYamlEmptiesOrCutsStopsTheStart(String value) {
    String message = refusal("timeout: 1\nrequirepass: " + value + "\n");
    assertTrue(message.contains("router.yaml:2: ") && message.contains("quotes"), message);
    assertFalse(message.contains("s3cret"), message);
  }

  @Test
  void passwordsThatYamlKeepsAreRead() throws Exception {
    Map<String, String> passwords =
        Map.of(
            "'!a #b'", "!a #b",
            "\"null\"", "null",
            "!!str null", "null",
            "a#b!&*", "a#b!&*",
            "007 # a comment", "007",
            "abc\n#timeout: 1", "abc",
            "&anchor abc", "abc",
            "*zone", "east",
            "p\u00e4ss", "p\u00e4ss",
            "''", "");
    for (Map.Entry<String, String> each : passwords.entrySet()) {
      RouterConfig config = read("router.zone: &zone east\nrequirepass: " + each.getKey());
      assertEquals(each.getValue(), config.get(AuthConfig.REQUIREPASS), each.getKey());
    }
  }

  @Test
  void aRuleThatACommentCutsStopsTheStart() {
    for (String value :
        List.of(
            "ann on " + HASH + " ~* +@all",
            "\n  - ann on +@all " + HASH,
            "\n  - ann on\n    " + HASH,
            "\n  - ann on +@all #short -flushall")) {
      assertTrue(refusal("user: " + value).contains("user: '#' starts a YAML comment"), value);
    }
  }

  @Test
  void quotedRulesAndRealCommentsAreRead() throws Exception {
    String rule = "ann on " + HASH + " ~* &* +@all";
    assertEquals(
        List.of(rule, "bob off", "eve off"),
        read("user:\n- '" + rule + "'\n- bob off #left in May\n- eve off # was +@all\n#- x on +get")
            .get(AuthConfig.USER));
    assertEquals(List.of(rule), read("user: |\n  " + rule).get(AuthConfig.USER));
  }

  @Test
  void nullIsTheEmptyValueAndNeverAWord() throws Exception {
    RouterConfig config = read("user: null\naclfile: ~\nrouter.zone: Null\nbackup.dir:");
    assertEquals(List.of(), config.get(AuthConfig.USER));
    assertEquals(Path.of(""), config.get(AuthConfig.ACLFILE));
    assertEquals("", config.get(RouterConfig.ZONE));
    assertTrue(refusal("cluster.name: null").contains("cluster.name: '' is not allowed"));
    assertTrue(refusal("router.bind: null").contains("router.bind: '' is not allowed"));
  }

  @Test
  void anUnknownTagIsAnErrorForEverySetting() {
    for (String text : List.of("aclfile: !env FILE", "user: !include [a]", "user: [!ann on]")) {
      assertTrue(refusal(text).contains("YAML tag"), text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "p\ufffdss"})
  void anEmptyOrUndecodablePasswordInAVariableOrFlagStopsTheStart(String value) {
    assertThrows(
        StartupException.class,
        () -> RouterConfig.read(null, Map.of("PONTOON_REQUIREPASS", value), Map.of()));
    assertThrows(
        StartupException.class,
        () -> NodeConfig.read(null, Map.of(), Map.of("requirepass", value)));
  }

  private String refusal(String text) {
    return assertThrows(StartupException.class, () -> read(text), text).getMessage();
  }

  private RouterConfig read(String text) throws Exception {
    return RouterConfig.read(
        Files.writeString(dir.resolve("router.yaml"), text), Map.of(), Map.of());
  }
}
