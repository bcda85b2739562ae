package io.pontoon.router.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.acl.AclException;
import io.pontoon.common.config.RouterConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of ACL files that other servers or text editors have written. */
class AclFileTest {
  @TempDir private Path dir;

  private StartValues read(String text) throws Exception {
    Path file = Files.writeString(dir.resolve("users.acl"), text);
    return StartValues.read(RouterConfig.read(null, Map.of(), Map.of("aclfile", file.toString())));
  }

  @Test
  void aFileOfANewerServerWithAByteOrderMarkIsRead() throws Exception {
    StartValues values =
        read(
            "\ufeffuser default on nopass sanitize-payload ~* &* alldbs +@all\r\n"
                + "user app on >pw ~a* alldbs +@all -vadd -@array +JSON.GET -commandlog|reset"
                + " (~x resetchannels alldbs -@all +get)\r\n");

    assertEquals(Set.of("app", "default"), values.rules().keySet());
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "on >pw -flushal, '-flushal'",
        "on nopass ~* sometimes, 'sometimes'",
        "on >pw db=1 +@all, cannot restrict a user to databases",
        "on >pw (~x +nosuch), '(~x +nosuch)'",
        "on >pw +größe, '+größe'",
        "on >pw ~* # for the shop, a comment cannot follow the rules",
        "on >pw ~* #hunter2, a comment cannot follow the rules",
        "on #0123456789abcdef ~*, The password hash must be",
        "on hunter2 ~*, in rule 2",
        "on >pw hunter2 ~*, in rule 3",
      })
  void aWrongRuleIsNamedUnlessItMayBeAPassword(String rules, String expected) {
    String message = assertThrows(AclException.class, () -> read("user a " + rules)).getMessage();

    assertTrue(message.contains("users.acl:1: ") && message.contains(expected), message);
    assertFalse(message.contains("hunter2"), message);
  }
}
