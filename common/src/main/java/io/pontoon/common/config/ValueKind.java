package io.pontoon.common.config;

import io.pontoon.common.ring.PrefixRules;
import java.math.BigDecimal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a setting may hold: how text becomes a value, and how the help tells what is allowed.
 *
 * @param unit the unit of a bare number, empty when there is none
 * @param allowed for help and errors, for example {@code a whole number from 1 to 64}
 * @param reader throws {@link IllegalArgumentException}; a message of its own replaces the usual
 *     one
 * @param isList whether a YAML sequence is accepted, its elements joined by line ends
 * @param syntax the reader's rules as data, for checks outside this program such as the Helm
 *     chart's
 */
public record ValueKind<T>(
    String unit, String allowed, Function<String, T> reader, boolean isList, Syntax syntax) {
  /**
   * Rules that every accepted text meets.
   *
   * @param pattern a regular expression for the whole text, ignoring case; empty for any text
   * @param suffixes a number's suffixes and their factors; empty if the text is not a number
   * @param min the least number, after its suffix is applied
   * @param max the greatest number
   */
  public record Syntax(String pattern, Map<String, Long> suffixes, long min, long max) {
    static Syntax of(String pattern) {
      return new Syntax(pattern, Map.of(), 0, 0);
    }

    private static Syntax scaled(Map<String, Long> suffixes, long min, long max) {
      String units = String.join("|", suffixes.keySet());
      return new Syntax("[0-9]+(\\.[0-9]{1,2})? *(" + units + ")", Map.copyOf(suffixes), min, max);
    }
  }

  /** A kind that only its reader can check. */
  public ValueKind(String unit, String allowed, Function<String, T> reader, boolean isList) {
    this(unit, allowed, reader, isList, Syntax.of(""));
  }

  private static final Map<String, Long> SIZES = new TreeMap<>();
  private static final Map<String, Long> DURATIONS = new TreeMap<>();

  static {
    // As in redis.conf: 1k is 1000 bytes, 1kb is 1024.
    String[] letters = {"k", "m", "g", "t"};
    long decimal = 1;
    long binary = 1;
    for (String letter : letters) {
      SIZES.put(letter, decimal *= 1000);
      SIZES.put(letter + "b", binary *= 1024);
      SIZES.put(letter + "i", binary); // as in Kubernetes
      SIZES.put(letter + "ib", binary);
    }
    SIZES.put("", 1L);
    SIZES.put("b", 1L);
    DURATIONS.putAll(
        Map.of("", 1L, "ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L));
    DURATIONS.putAll(Map.of("sec", 1000L, "min", 60_000L));
  }

  /** A failure whose message says all there is to say. */
  static final class Refused extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    Refused(String message) {
      super(message);
    }
  }

  static ValueKind<Integer> integer(int min, int max) {
    return integer("", min, max);
  }

  static ValueKind<Integer> integer(String unit, int min, int max) {
    String allowed = "a whole number from " + min + " to " + max;
    return new ValueKind<>(
        unit,
        allowed,
        text -> (int) inRange(Long.parseLong(text), min, max),
        false,
        new Syntax("[+-]?[0-9]+", Map.of("", 1L), min, max));
  }

  /** A node's number, also written {@code node3} or {@code n3}. */
  static ValueKind<Integer> nodeId() {
    ValueKind<Integer> number = integer(1, NodeAddress.ID_MAX);
    return new ValueKind<>(
        "",
        number.allowed + ", also as node1",
        text -> number.reader.apply(NodeAddress.digitsOfId(text)),
        false);
  }

  /** Bytes, with Redis's suffixes. */
  public static ValueKind<Long> size(String min, String max) {
    long least = scaled(min, SIZES);
    long most = scaled(max, SIZES);
    String allowed = "a size from " + min + " to " + max + " (b, k, kb, m, mb, g, gb)";
    return new ValueKind<>(
        "bytes",
        allowed,
        text -> inRange(scaled(text, SIZES), least, most),
        false,
        Syntax.scaled(SIZES, least, most));
  }

  /** Milliseconds. */
  public static ValueKind<Integer> duration(String min, String max) {
    long least = scaled(min, DURATIONS);
    long most = Math.min(scaled(max, DURATIONS), Integer.MAX_VALUE);
    String allowed = "a duration from " + min + " to " + max + " (ms, s, m, h, d)";
    return new ValueKind<>(
        "ms",
        allowed,
        text -> (int) inRange(scaled(text, DURATIONS), least, most),
        false,
        Syntax.scaled(DURATIONS, least, most));
  }

  /** Milliseconds, for durations beyond the 24 days that fit into an int. */
  static ValueKind<Long> longDuration(String min, String max) {
    long least = scaled(min, DURATIONS);
    long most = scaled(max, DURATIONS);
    return new ValueKind<>(
        "ms",
        duration(min, max).allowed,
        text -> inRange(scaled(text, DURATIONS), least, most),
        false,
        Syntax.scaled(DURATIONS, least, most));
  }

  /** A duration, and whether it was written with its unit. A bare number is milliseconds. */
  public record Period(long millis, boolean hasUnit) {}

  /** As {@link #longDuration}, where a wrong guess of the unit would delete data. */
  static ValueKind<Period> period(String min, String max) {
    ValueKind<Long> any = longDuration(min, max);
    return new ValueKind<>(
        any.unit,
        any.allowed,
        text -> new Period(any.reader.apply(text), !text.strip().matches("[0-9.]+")),
        false,
        any.syntax);
  }

  /**
   * One word of an enum, in lower case with dashes. {@code synonyms} are accepted too, and not told
   * of.
   */
  static <E extends Enum<E>> ValueKind<E> choice(Class<E> type, Map<String, E> synonyms) {
    Map<String, E> words = new LinkedHashMap<>();
    for (E constant : type.getEnumConstants()) {
      words.put(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'), constant);
    }
    String allowed = "one of " + String.join(", ", words.keySet());
    words.putAll(new TreeMap<>(synonyms));
    return new ValueKind<>(
        "",
        allowed,
        text -> known(words.get(lowerCase(text))),
        false,
        Syntax.of(String.join("|", words.keySet())));
  }

  /** A name that may stand in file names and metric labels. */
  static ValueKind<String> word(int maxLength) {
    String allowed = "up to " + maxLength + " letters, digits, '-', '_' and '.'";
    return new ValueKind<>(
        "",
        allowed,
        text -> known(text.length() <= maxLength && text.matches("[A-Za-z0-9._-]*") ? text : null),
        false,
        Syntax.of("[a-z0-9._-]{0," + maxLength + "}"));
  }

  /** As {@link #word}, and not empty. */
  static ValueKind<String> name(int maxLength) {
    ValueKind<String> word = word(maxLength);
    return new ValueKind<>(
        "",
        word.allowed,
        text -> word.reader.apply(known(text.isEmpty() ? null : text)),
        false,
        Syntax.of("[a-z0-9._-]{1," + maxLength + "}"));
  }

  static ValueKind<String> host() {
    String allowed = "a host name or an address";
    return new ValueKind<>(
        "",
        allowed,
        text -> known(!text.isEmpty() && text.matches("[A-Za-z0-9._:%-]*") ? text : null),
        false,
        Syntax.of("[a-z0-9._:%-]+"));
  }

  /** Anything; so no error repeats it, and it may be a secret. */
  static ValueKind<String> text() {
    return new ValueKind<>("", "any text", text -> text, false);
  }

  /** As {@link #text}, without empty lines. */
  static ValueKind<List<String>> lines() {
    return new ValueKind<>(
        "",
        "a list, or lines of text",
        text -> text.lines().filter(line -> !line.isBlank()).toList(),
        true);
  }

  static ValueKind<Path> path() {
    return new ValueKind<>("", "a path", ValueKind::readPath, false);
  }

  /** A path, or nothing, which is the empty path. */
  static ValueKind<Path> optionalPath() {
    return new ValueKind<>(
        "", "a path, or nothing", text -> text.isEmpty() ? Path.of("") : readPath(text), false);
  }

  static ValueKind<List<NodeAddress>> nodes() {
    return new ValueKind<>(
        "", "a list of id@host:port or id@host:port/zone", ValueKind::readNodes, true);
  }

  /** Addresses, empty for none. */
  static ValueKind<List<HostPort>> addresses() {
    return new ValueKind<>("", "a list of host:port", ValueKind::readAddresses, true);
  }

  static ValueKind<PrefixRules> prefixRules() {
    return new ValueKind<>("", "a list of prefix rules", ValueKind::readPrefixRules, true);
  }

  private static PrefixRules readPrefixRules(String text) {
    try {
      return new PrefixRules(
          Arrays.stream(text.split("[,\\s]")).filter(part -> !part.isEmpty()).toList());
    } catch (IllegalArgumentException e) {
      throw new Refused(e.getMessage());
    }
  }

  private static List<HostPort> readAddresses(String text) {
    List<HostPort> addresses = new ArrayList<>();
    for (String part : text.split("[,\n]")) {
      if (!part.isBlank()) {
        try {
          addresses.add(HostPort.parse(part.strip()));
        } catch (IllegalArgumentException e) {
          throw new Refused(e.getMessage());
        }
      }
    }
    return List.copyOf(addresses);
  }

  private static Path readPath(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("empty path");
    }
    try {
      return UserPath.of(text);
    } catch (InvalidPathException e) {
      throw new Refused("'" + text + "' is not a path: " + e.getReason());
    }
  }

  private static List<NodeAddress> readNodes(String text) {
    List<NodeAddress> nodes = new ArrayList<>();
    for (String part : text.split("[,\n]")) {
      if (!part.isBlank()) {
        nodes.add(node(part.strip(), nodes));
      }
    }
    return List.copyOf(nodes);
  }

  private static NodeAddress node(String text, List<NodeAddress> before) {
    NodeAddress node;
    try {
      node = NodeAddress.parse(NodeAddress.inOwnForm(text));
    } catch (IllegalArgumentException e) {
      throw new Refused(e.getMessage());
    }
    for (NodeAddress other : before) {
      if (other.id() == node.id()) {
        throw new Refused("node " + node.id() + " is listed twice");
      }
      if (other.host().equals(node.host()) && other.port() == node.port()) {
        throw new Refused(
            "nodes "
                + other.id()
                + " and "
                + node.id()
                + " have the same address "
                + HostPort.text(node.host(), node.port()));
      }
    }
    return node;
  }

  private static <T> T known(T value) {
    if (value == null) {
      throw new IllegalArgumentException("not allowed");
    }
    return value;
  }

  private static long inRange(long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException("out of range");
    }
    return value;
  }

  /** Words and units are ASCII. For some other letters the JDK takes quadratic time. */
  private static String lowerCase(String text) {
    return known(text.chars().allMatch(c -> c < 128) ? text : null).toLowerCase(Locale.ROOT);
  }

  private static long scaled(String text, Map<String, Long> suffixes) {
    String trimmed = lowerCase(text.strip());
    int digits = 0;
    while (digits < trimmed.length() && "0123456789.".indexOf(trimmed.charAt(digits)) >= 0) {
      digits++;
    }
    Long factor = suffixes.get(trimmed.substring(digits).strip());
    if (factor == null) {
      throw new IllegalArgumentException("unknown unit");
    }
    String number = trimmed.substring(0, digits);
    try {
      if (factor > 1 && number.matches("[0-9]{1,9}\\.[0-9]{1,2}")) {
        // Not three decimals: in 1.500kb the point may separate thousands.
        return new BigDecimal(number)
            .multiply(BigDecimal.valueOf(factor))
            .toBigInteger()
            .longValueExact();
      }
      return Math.multiplyExact(Long.parseLong(number), factor);
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("too large", e);
    }
  }
}
