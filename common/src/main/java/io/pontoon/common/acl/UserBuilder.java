package io.pontoon.common.acl;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Applies the rules of {@code ACL SETUSER} one after the other. Builds one user, and is spent. */
final class UserBuilder {
  private static final int PASSWORDS_MAX = 64;

  /** Bounds what one command costs to check, and a user in the cluster's map. */
  private static final int RULE_BYTES_MAX = 64 << 10;

  private static final int RULES_MAX = 4096;
  private static final String NO_HASH =
      "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
          + " characters";

  private final String name;
  private final User.Defaults defaults;
  private final List<PasswordHash> passwords = new ArrayList<>();
  private final List<Selector> selectors = new ArrayList<>();
  private boolean enabled;
  private boolean noPass;
  private boolean skipsSanitizing;
  private String keyspace;

  UserBuilder(String name, User.Defaults defaults) {
    this.name = name;
    this.defaults = defaults;
    reset();
  }

  private void reset() {
    enabled = false;
    noPass = false;
    skipsSanitizing = false;
    keyspace = "";
    passwords.clear();
    selectors.clear();
    selectors.add(new Selector(defaults.allChannels()));
  }

  /** Applies what {@link User#rules} has told. */
  UserBuilder restore(List<String> rules) {
    rules.forEach(rule -> apply(rule, true));
    return this;
  }

  /** Applies the words of a command or a line, in which a selector may be several. */
  UserBuilder apply(List<String> words) {
    if (words.size() > RULES_MAX) {
      throw new AclException("A user can't be given more than " + RULES_MAX + " rules at once");
    }
    for (String rule : joinSelectors(words)) {
      try {
        apply(rule, false);
      } catch (AclException wrong) {
        throw new AclException(
            "Error in ACL SETUSER modifier '" + shown(rule) + "': " + wrong.getMessage());
      }
    }
    return this;
  }

  /** A rule as an error may repeat it. */
  private static String shown(String rule) {
    return rule.replaceAll("(?s)(^|[( ])([<>]).*", "$1$2(redacted)");
  }

  private static List<String> joinSelectors(List<String> words) {
    List<String> rules = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      int first = i;
      while (words.get(first).startsWith("(") && !words.get(i).endsWith(")")) {
        if (++i == words.size()) {
          throw new AclException(
              "Unmatched parenthesis in acl selector starting at '"
                  + shown(words.get(first))
                  + "'.");
        }
      }
      rules.add(String.join(" ", words.subList(first, i + 1)));
    }
    return rules;
  }

  private void apply(String rule, boolean stored) {
    String word = rule.toLowerCase(Locale.ROOT);
    switch (word) {
      case "" -> {}
      case "on", "off" -> enabled = word.equals("on");
      case "sanitize-payload", "skip-sanitize-payload" -> skipsSanitizing = word.startsWith("skip");
      case "nopass", "resetpass" -> {
        noPass = word.equals("nopass");
        passwords.clear();
      }
      case "clearselectors" -> selectors.subList(1, selectors.size()).clear();
      case "resetkeyspace" -> keyspace = "";
      case "reset" -> reset();
      default -> {
        switch (rule.charAt(0)) {
          case '>', '#' -> addPassword(hash(rule));
          case '<', '!' -> removePassword(hash(rule));
          case '(' -> addSelector(rule, stored);
          default -> {
            if (word.startsWith(Permissions.KEYSPACE)) {
              keyspace(rule.substring(Permissions.KEYSPACE.length()));
            } else {
              selectors.getFirst().apply(rule, stored);
            }
          }
        }
      }
    }
  }

  /** The passwords of a user share a salt, so that a login takes one slow hash and not many. */
  private PasswordHash hash(String rule) {
    String given = rule.substring(1);
    boolean isPlain = rule.charAt(0) == '>' || rule.charAt(0) == '<';
    if (!isPlain && !given.matches("[0-9a-f]{64}")) {
      throw new AclException(NO_HASH);
    }
    if (!isPlain && PasswordHash.isOne(given)) {
      return new PasswordHash(given);
    }
    byte[] digest =
        isPlain
            ? PasswordHash.digest(given.getBytes(StandardCharsets.ISO_8859_1))
            : HexFormat.of().parseHex(given);
    if (passwords.isEmpty()) {
      return defaults.hasher().apply(digest);
    }
    PasswordHash known = PasswordHash.find(passwords, digest);
    return known != null ? known : passwords.getFirst().sibling(digest);
  }

  private void addPassword(PasswordHash password) {
    noPass = false;
    if (!passwords.contains(password)) {
      passwords.add(password);
    }
    if (passwords.size() > PASSWORDS_MAX) {
      throw new AclException("A user can't have more than " + PASSWORDS_MAX + " passwords");
    }
  }

  private void removePassword(PasswordHash password) {
    if (!passwords.remove(password)) {
      throw new AclException("The password you are trying to remove from the user does not exist");
    }
  }

  private void addSelector(String rule, boolean stored) {
    if (!rule.endsWith(")")) {
      throw new AclException(AclException.SYNTAX);
    }
    Selector selector = new Selector(defaults.allChannels());
    for (String inner : rule.substring(1, rule.length() - 1).split(" ", -1)) {
      if (!inner.isEmpty()) {
        selector.apply(inner, stored);
      }
    }
    selectors.add(selector);
  }

  /** Its name becomes part of a prefix, so it has no colon, no brace and nothing of a pattern. */
  private void keyspace(String named) {
    if (!named.matches("[A-Za-z0-9._@-]{1,128}")) {
      throw new AclException(
          "The name of a keyspace has 1 to 128 letters, digits, '.', '_', '@' and '-'");
    }
    keyspace = named;
  }

  User build() {
    Permissions permissions = new Permissions(selectors, keyspace);
    if (permissions.encoded().length() > RULE_BYTES_MAX) {
      throw new AclException("The rules of a user can't be longer than 64 KiB together");
    }
    return new User(name, enabled, noPass, skipsSanitizing, passwords, permissions);
  }
}
