package io.pontoon.common.acl;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Glob;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One set of commands, key patterns and channel patterns. A command is allowed when one selector
 * allows all that it touches. Changed only while its user is being built; then any thread may read
 * it. See https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/.
 */
public final class Selector {
  private static final int READ = 1;
  private static final int WRITE = 2;
  private static final int READ_WRITE = READ | WRITE;
  private static final String AFTER_ALL =
      "Adding a pattern after the * pattern (or the 'all%1$s' flag) is not valid and does not have"
          + " any effect. Try 'reset%1$s' to start with an empty list of %2$s";

  private static final class Pattern {
    final String text;
    final byte[] bytes;
    int access;

    Pattern(String text) {
      this.text = text;
      this.bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    }

    boolean matches(byte[] name, int offset, int length) {
      return Glob.matches(bytes, 0, bytes.length, name, offset, length);
    }
  }

  private final CommandRules commands = new CommandRules();
  private final List<Pattern> keys = new ArrayList<>();
  private final List<Pattern> channels = new ArrayList<>();
  private boolean allKeys;
  private boolean allChannels;

  /** Allows nothing, or nothing but all channels: {@code acl-pubsub-default}. */
  Selector(boolean allChannels) {
    this.allChannels = allChannels;
  }

  /** {@code stored}: see {@link CommandRules#apply}. */
  void apply(String rule, boolean stored) {
    if (rule.isEmpty() || User.hasSpace(rule)) {
      throw new AclException(AclException.SYNTAX);
    }
    String word = rule.toLowerCase(Locale.ROOT);
    switch (word) {
      case "allkeys", "~*", "resetkeys" -> {
        allKeys = !word.equals("resetkeys");
        keys.clear();
      }
      case "allchannels", "&*", "resetchannels" -> {
        allChannels = !word.equals("resetchannels");
        channels.clear();
      }
      case "allcommands", "+@all" -> commands.reset(true);
      case "nocommands", "-@all" -> commands.reset(false);
      case "alldbs" -> {} // Valkey's word for what every user may do here
      default -> {
        if (word.equals("resetdbs") || word.startsWith("db=")) {
          throw new AclException(
              "Pontoon cannot restrict a user to databases; use alldbs, and key patterns instead");
        }
        switch (rule.charAt(0)) {
          case '~', '%' -> addKeys(rule, stored);
          case '&' -> addChannels(rule.substring(1));
          case '+', '-' -> commands.apply(rule, stored);
          default -> throw new AclException(AclException.SYNTAX);
        }
      }
    }
  }

  private void addKeys(String rule, boolean stored) {
    // A stored ~* may have been %R~* and %W~*, behind which patterns are taken.
    if (allKeys && !stored) {
      throw new AclException(AFTER_ALL.formatted("keys", "patterns"));
    }
    int tilde = (rule + '~').indexOf('~'); // Redis takes %R for %R~, with an empty pattern.
    String letters = tilde == 0 ? "RW" : rule.substring(1, Math.max(1, tilde));
    if (!letters.matches("[RWrw]+")) {
      throw new AclException(AclException.SYNTAX);
    }
    Pattern pattern = add(keys, rule.substring(Math.min(tilde + 1, rule.length())));
    for (char letter : letters.toCharArray()) {
      pattern.access |= Character.toUpperCase(letter) == 'R' ? READ : WRITE;
    }
  }

  private void addChannels(String pattern) {
    if (allChannels) {
      throw new AclException(AFTER_ALL.formatted("channels", "channels"));
    }
    add(channels, pattern);
  }

  private static Pattern add(List<Pattern> patterns, String text) {
    for (Pattern pattern : patterns) {
      if (pattern.text.equals(text)) {
        return pattern;
      }
    }
    patterns.add(new Pattern(text));
    return patterns.getLast();
  }

  boolean allowsAll() {
    return allKeys && allChannels && commands.allowsAll();
  }

  /** Whether it allows each of the commands on each of the keys, whatever the other arguments. */
  boolean allowsEach(List<CommandSpec> called, List<byte[]> names) {
    Args none = new Args();
    return called.stream().allMatch(spec -> commands.allows(spec, none))
        && (allKeys || names.stream().allMatch(this::allowsFully));
  }

  private boolean allowsFully(byte[] key) {
    return keys.stream()
        .anyMatch(pattern -> pattern.access == READ_WRITE && pattern.matches(key, 0, key.length));
  }

  /** Null when it allows the command. */
  Denial check(CommandSpec spec, Args args, KeyCursor cursor) {
    if (!commands.allows(spec, args)) {
      return new Denial(Denial.Reason.COMMAND, spec.name(), 0);
    }
    if (spec.has(CommandSpec.Flag.PUBSUB)) {
      return checkChannels(spec, args);
    }
    if (!allKeys) {
      if (spec.name().equals("client|outcome")) { // a token can be edited to name any write
        return new Denial(Denial.Reason.COMMAND, spec.name(), 0);
      }
      for (cursor.reset(spec, args); cursor.next(); ) {
        if (!allowsKey(spec, args, cursor)) {
          return new Denial(Denial.Reason.KEY, args.text(cursor.index()), cursor.index());
        }
      }
    }
    return null;
  }

  private boolean allowsKey(CommandSpec spec, Args args, KeyCursor key) {
    for (int i = 0; i < keys.size(); i++) {
      Pattern pattern = keys.get(i);
      if (pattern.matches(args.array(), args.offset(key.index()), args.length(key.index()))
          && (pattern.access == READ_WRITE || (access(spec, args, key) & ~pattern.access) == 0)) {
        return true;
      }
    }
    return false;
  }

  /** What the command does with the value; nothing when it asks for a length or a type only. */
  private static int access(CommandSpec spec, Args args, KeyCursor key) {
    int access = 0;
    for (String flag : key.spec().flags(spec, args)) {
      access |=
          switch (flag) {
            case "access" -> READ;
            case "insert", "update", "delete" -> WRITE;
            default -> 0;
          };
    }
    return access;
  }

  private Denial checkChannels(CommandSpec spec, Args args) {
    int count =
        switch (spec.name()) {
          case "publish", "spublish" -> Math.min(1, args.count());
          case "subscribe", "ssubscribe", "psubscribe" -> args.count();
          default -> 0;
        };
    for (int i = 0; i < count && !allChannels; i++) {
      if (!allowsChannel(args.text(i), spec.name().equals("psubscribe"))) {
        return new Denial(Denial.Reason.CHANNEL, args.text(i), i);
      }
    }
    return null;
  }

  /** A pattern must be one of its own to the letter: whether one includes another is not told. */
  boolean allowsChannel(String name, boolean isPattern) {
    return allChannels
        || channels.stream()
            .anyMatch(own -> isPattern ? own.text.equals(name) : Glob.matches(own.text, name));
  }

  /** Whether it allows the command to read, or to write, every key that has this prefix. */
  boolean coversPrefix(CommandSpec spec, Args args, String prefix, boolean writes) {
    int needed = writes ? WRITE : READ;
    return commands.allows(spec, args)
        && (allKeys
            || keys.stream()
                .anyMatch(own ->
                    (own.access & needed) != 0
                        && own.text.endsWith("*")
                        && !own.text.endsWith("\\*")
                        && Glob.matches(own.text, prefix)));
  }

  boolean readsKey(String key) {
    return allKeys
        || keys.stream().anyMatch(own -> (own.access & READ) != 0 && Glob.matches(own.text, key));
  }

  boolean updatesKey(String key) {
    return allKeys
        || keys.stream()
            .anyMatch(own -> own.access == (READ | WRITE) && Glob.matches(own.text, key));
  }

  /** Whether it allows the command to read any key at all. */
  boolean readsAllKeys(CommandSpec spec, Args args) {
    return commands.allows(spec, args) && readsAllKeys();
  }

  boolean readsAllKeys() {
    return allKeys
        || keys.stream().anyMatch(own -> own.text.equals("*") && (own.access & READ) != 0);
  }

  /** As {@code ACL GETUSER} tells them. */
  public List<String> commandRules() {
    return commands.rules();
  }

  /** As {@code ACL GETUSER} tells them. */
  public List<String> keyRules() {
    List<String> rules = keys.stream().map(Selector::keyRule).toList();
    // %R~* and %W~* add up to ~*, which replaces all other patterns when the rules are loaded.
    return allKeys || rules.contains("~*") ? List.of("~*") : rules;
  }

  private static String keyRule(Pattern pattern) {
    return (pattern.access == READ_WRITE ? "~" : pattern.access == READ ? "%R~" : "%W~")
        + pattern.text;
  }

  /** As {@code ACL GETUSER} tells them. */
  public List<String> channelRules() {
    return allChannels ? List.of("&*") : channels.stream().map(own -> "&" + own.text).toList();
  }

  /** The rules that make it, as {@code ACL LIST} tells them. */
  List<String> rules() {
    List<String> rules = new ArrayList<>(keyRules());
    if (!allChannels) {
      rules.add("resetchannels");
    }
    rules.addAll(channelRules());
    rules.addAll(commandRules());
    return rules;
  }
}
