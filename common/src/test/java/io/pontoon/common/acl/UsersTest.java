package io.pontoon.common.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class UsersTest {
  private static User user(String name, String... rules) {
    return User.named(name, User.Defaults.TRIAL).with(List.of(rules), User.Defaults.TRIAL);
  }

  private static byte[] digest(String password) {
    return PasswordHash.digest(password.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static UserChange removing(Users found, String name) {
    return new UserChange(found.revision(), List.of(), List.of(name), Users.Seed.NONE);
  }

  @Provide
  Arbitrary<List<String>> rules() {
    Arbitrary<String> pieces =
        Arbitraries.of(
            "~",
            "%R~",
            "%W~",
            "&",
            "+",
            "-",
            "(",
            ")",
            "*",
            "a",
            "|",
            " ",
            "\n",
            "ü",
            "get",
            "config",
            "@all",
            "@read",
            ">",
            "<",
            "#",
            "on",
            "nopass",
            "keyspace=",
            "resetchannels");
    return pieces.list().ofMaxSize(4).map(parts -> String.join("", parts)).list().ofMaxSize(30);
  }

  /** Every router and replica makes the user anew from them, and must come to the same. */
  @Property(tries = 500)
  void storedRulesMakeTheSameUser(@ForAll("rules") List<String> rules) {
    User user = user("u");
    for (String rule : rules) {
      try {
        user = user.with(List.of(rule), User.Defaults.TRIAL);
      } catch (AclException refused) {
        assertFalse(refused.getMessage().isEmpty());
      }
    }
    Users users = Users.NONE.with(UserChange.setting(Users.NONE, user));
    Users decoded = MessageCodec.decode(Users.class, MessageCodec.encode(users));
    User again = User.stored("u", decoded.find("u").rules());
    assertEquals(user.rules(), again.rules());
    assertEquals(
        user.permissions().encoded(), Permissions.decode(user.permissions().encoded()).encoded());
  }

  @Test
  void aPasswordIsTheSameWhetherItComesPlainOrAsTheHashOfARedis() {
    String sha256 = HexFormat.of().formatHex(digest("one"));
    User user = user("u", "#" + sha256, ">one", ">two");
    assertEquals(2, user.passwords().size());
    assertFalse(user.rules().toString().contains(sha256));
    assertNotNull(PasswordHash.find(user.passwords(), digest("one")));
    assertNull(PasswordHash.find(user.passwords(), digest(sha256)));
    String shown = user.passwords().getLast().text();
    assertEquals(
        List.of(), user.with(List.of("!" + sha256, "!" + shown), User.Defaults.TRIAL).passwords());
  }

  @Test
  void theSaltAndTheCostChangeTheHash() {
    byte[] salt = new byte[PasswordHash.SALT_BYTES];
    String key = PasswordHash.of(digest("p"), 1, salt).text().substring(32);
    assertNotEquals(key, PasswordHash.of(digest("p"), 2, salt).text().substring(32));
    salt[0] = 1;
    assertNotEquals(key, PasswordHash.of(digest("p"), 1, salt).text().substring(32));
  }

  @Test
  void aChangeThatComesLateDoesNotBringADeletedUserBack() {
    UserChange making = UserChange.setting(Users.NONE, user("u", "on"));
    Users made = Users.NONE.with(making);
    assertFalse(making.isOver(Users.NONE));
    assertTrue(making.isOver(made) && making.isShownBy(made));
    assertTrue(making.isOver(made.with(removing(made, "u"))));
  }

  @Test
  void changesOfDifferentUsersDoNotConflict() {
    UserChange one = UserChange.setting(Users.NONE, user("one"));
    Users other = Users.NONE.with(UserChange.setting(Users.NONE, user("other")));
    assertFalse(one.isOver(other));
    assertTrue(removing(Users.NONE, "other").isOver(other));
  }

  @Example
  void patternsBesideReadAndWriteOfAllKeysSurviveStorage() {
    storedRulesMakeTheSameUser(List.of("~a", "%R~*", "%W~*", "~b"));
  }
}
