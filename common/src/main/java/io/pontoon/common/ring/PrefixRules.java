package io.pontoon.common.ring;

import io.pontoon.common.codec.Packed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Computes the slot in which a key is stored. A prefix rule is a pattern such as {@code rq:} or
 * {@code bull:*:}; the prefix of a key that it matches is hashed as if it were the key's hash tag.
 * A key that matches no rule has its {@linkplain Slots#plain plain slot}.
 *
 * <p>{@code *} matches everything up to the first occurrence of the pattern's next character, so
 * matching never backtracks. If several rules match, the longest prefix wins. Rules apply to a
 * key's own hash tag if it has one, so keys that share a tag always share a slot. Matching skips a
 * key's {@link Database} prefix and the prefix of a private keyspace.
 *
 * <p>Immutable. A key whose first byte begins no rule costs one array read.
 */
@NullMarked
public final class PrefixRules implements Packed {
  public static final int COUNT_MAX = 32;
  public static final int LENGTH_MAX = 64;

  /**
   * The keys of a user's private keyspace are prefixed with this, the keyspace's name and a colon.
   */
  public static final String PRIVATE_KEYSPACE = "keyspace:";

  private static final byte[] PRIVATE_PATTERN = bytes(PRIVATE_KEYSPACE + "*:");
  private static final int NO_MATCH = -1;

  public static final PrefixRules NONE = new PrefixRules(List.of());

  private final List<String> patterns;
  private final byte[][] compiled;

  /** Indexed by byte value: whether a key that begins with that byte may match a rule. */
  private final boolean[] mayMatch = new boolean[256];

  /**
   * @throws IllegalArgumentException with a message for users, if a pattern is invalid or there are
   *     too many
   */
  public PrefixRules(Collection<String> patterns) {
    this.patterns = List.copyOf(new TreeSet<>(patterns));
    if (this.patterns.size() > COUNT_MAX) {
      throw new IllegalArgumentException(
          "a cluster has at most " + COUNT_MAX + " prefix rules; remove one first");
    }
    compiled = new byte[this.patterns.size()][];
    for (int i = 0; i < compiled.length; i++) {
      compiled[i] = bytes(checked(this.patterns.get(i)));
      mayMatch[compiled[i][0]] = true;
      mayMatch[PRIVATE_PATTERN[0]] = true;
      mayMatch[Database.MARK & 0xff] = true;
    }
  }

  /** Reads what {@link #pack} wrote. */
  public PrefixRules(byte[] packed) {
    this(
        packed.length == 0
            ? List.of()
            : List.of(new String(packed, StandardCharsets.ISO_8859_1).split(" ", -1)));
  }

  public static PrefixRules of(String... patterns) {
    return new PrefixRules(List.of(patterns));
  }

  private static String checked(String pattern) {
    if (pattern.isEmpty() || pattern.length() > LENGTH_MAX) {
      throw new IllegalArgumentException("a prefix rule has 1 to " + LENGTH_MAX + " characters");
    }
    if (!pattern.chars().allMatch(PrefixRules::isAllowed)) {
      throw new IllegalArgumentException(
          "a prefix rule consists of printable ASCII characters without spaces, commas and braces");
    }
    if (pattern.startsWith("*") || pattern.endsWith("*") || pattern.contains("**")) {
      throw new IllegalArgumentException(
          "each * of a prefix rule must stand between two other characters, as in bull:*:");
    }
    return pattern;
  }

  /** Whether a pattern may contain this character. */
  public static boolean isAllowed(int character) {
    return character > ' ' && character < 0x7f && ",{}".indexOf(character) < 0;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** The patterns, sorted. */
  public List<String> patterns() {
    return patterns;
  }

  /** A copy with one more pattern. Throws the same exceptions as the constructor. */
  public PrefixRules with(String pattern) {
    List<String> more = new ArrayList<>(patterns);
    more.add(pattern);
    return new PrefixRules(more);
  }

  public PrefixRules without(String pattern) {
    return new PrefixRules(patterns.stream().filter(each -> !each.equals(pattern)).toList());
  }

  /** The slot of the key in {@code bytes[offset .. offset + length)}. */
  public int slot(byte[] bytes, int offset, int length) {
    long hashed = Slots.hashedRange(bytes, offset, length);
    int from = Slots.from(hashed);
    int end = Slots.end(hashed);
    if (from < end && mayMatch[bytes[from] & 0xff]) {
      int start = start(bytes, from, end);
      int longest = NO_MATCH;
      for (byte[] pattern : compiled) {
        longest = Math.max(longest, match(pattern, bytes, start, end));
      }
      end = longest == NO_MATCH ? end : longest;
    }
    return Slots.crc16(bytes, from, end) & (Slots.COUNT - 1);
  }

  public int slot(byte[] key) {
    return slot(key, 0, key.length);
  }

  /** The pattern that decides the key's slot; null if none matches. */
  public @Nullable String ruleOf(byte[] key) {
    long hashed = Slots.hashedRange(key, 0, key.length);
    int start = start(key, Slots.from(hashed), Slots.end(hashed));
    String rule = null;
    int longest = NO_MATCH;
    for (int i = 0; i < compiled.length; i++) {
      int end = match(compiled[i], key, start, Slots.end(hashed));
      if (end > longest) {
        longest = end;
        rule = patterns.get(i);
      }
    }
    return rule;
  }

  /** The part of a key that rules are matched against. */
  public static byte[] subject(byte[] key) {
    long hashed = Slots.hashedRange(key, 0, key.length);
    int end = Slots.end(hashed);
    return Arrays.copyOfRange(key, start(key, Slots.from(hashed), end), end);
  }

  /**
   * The offset in a key at which matching starts. A key must have the same slot with and without
   * its database prefix. But the key's own name may also begin with bytes that look like a database
   * prefix, so all such prefixes are skipped, not only the first.
   */
  private static int start(byte[] bytes, int from, int end) {
    int at = from;
    while (Database.hasPrefix(bytes, at, end - at)) {
      at += Database.PREFIX;
    }
    return Math.max(at, match(PRIVATE_PATTERN, bytes, at, end));
  }

  /** The end of the prefix that the pattern matches, or {@link #NO_MATCH}. */
  private static int match(byte[] pattern, byte[] bytes, int from, int end) {
    int at = from;
    for (int i = 0; i < pattern.length; i++) {
      if (pattern[i] == '*') {
        at = Slots.indexOf(bytes, at, end, (char) pattern[i + 1]);
      } else if (at < end && bytes[at] == pattern[i]) {
        at++;
      } else {
        return NO_MATCH;
      }
    }
    return at;
  }

  @Override
  public byte[] pack() {
    return bytes(toString());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PrefixRules rules && patterns.equals(rules.patterns);
  }

  @Override
  public int hashCode() {
    return patterns.hashCode();
  }

  @Override
  public String toString() {
    return String.join(" ", patterns);
  }
}
