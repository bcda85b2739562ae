package io.pontoon.node.command.suggestion;

import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.rdb.Suggestion;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.check.HashCheck;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One stored dictionary, for the duration of a command. It is a sorted set whose members all have
 * the score 0, so the entries with a common prefix are adjacent. Payloads are separate members that
 * sort after all entries, so that a search for completions does not read them.
 *
 * <pre>
 * 'E', folded text, 0, text if it differs, 0, score (4), position (4), characters (1)
 * 'P', text, 0, payload
 * </pre>
 *
 * <p>Strings have one character for each byte.
 */
@NullMarked
final class Suggestions {
  private static final String ENTRY = "E";
  private static final String PAYLOAD = "P";
  private static final int TAIL = 9;

  // Redis ignores longer texts.
  private static final int BYTES_MAX = 512;
  private static final int CHARACTERS_MAX = 255;

  /**
   * A view of the sorted-set member that stores one dictionary entry. It is valid only while that
   * entry is being visited.
   */
  static final class Entry {
    private final byte[] bytes = new byte[4 * BYTES_MAX + TAIL + 3];
    private final ByteBuffer fields = ByteBuffer.wrap(bytes);
    private int length;

    private Entry read(SortedSets member) {
      length = member.length();
      member.read(bytes, 0);
      return this;
    }

    float score() {
      return fields.getFloat(length - TAIL);
    }

    /** The size of the dictionary when the entry was added, which decides between equal scores. */
    int position() {
      return fields.getInt(length - TAIL + Float.BYTES);
    }

    int characters() {
      return bytes[length - 1] & 0xff;
    }

    String folded() {
      return textAt(1);
    }

    String text() {
      String folded = folded();
      String own = textAt(folded.length() + 2);
      return own.isEmpty() ? folded : own;
    }

    private String textAt(int start) {
      int end = start;
      while (bytes[end] != 0) {
        end++;
      }
      return new String(bytes, start, end - start, StandardCharsets.ISO_8859_1);
    }
  }

  private final SortedSets sets;
  private final Entry entry = new Entry();
  private long set;

  /** {@code set} is the key's entry, or {@code ABSENT} for an empty dictionary. */
  Suggestions(Keyspace keyspace, long set) {
    this.sets = keyspace.sortedSets();
    this.set = set;
  }

  /** Returns a text in its stored form. Like Redis, it cuts the text at its first zero byte. */
  static String normalized(String text) {
    int zero = text.indexOf(0);
    return zero < 0 ? text : text.substring(0, zero);
  }

  static boolean isStorable(String text) {
    return !text.isEmpty() && text.length() <= BYTES_MAX && characters(text) <= CHARACTERS_MAX;
  }

  static int characters(String text) {
    String unicode = Texts.decode(text);
    return unicode.codePointCount(0, unicode.length());
  }

  static void check(StoredValue dictionary) {
    HashCheck.sortedSet(
        dictionary,
        (score, bytes, from, length) -> {
          String member = new String(bytes, from, length, StandardCharsets.ISO_8859_1);
          int zero = member.indexOf(0);
          boolean isEntry =
              member.startsWith(ENTRY) && member.indexOf(0, zero + 1) == length - TAIL - 1;
          require(
              score == 0 && zero > 1 && (isEntry || member.startsWith(PAYLOAD)),
              "a suggestion is malformed");
        });
  }

  long size() {
    return rank(PAYLOAD);
  }

  /** Adds or changes an entry, and creates the key in argument 0 if needed. */
  void put(Execution x, Suggestion given, boolean increments) {
    String name = name(given.text());
    byte[] old = find(name);
    ByteBuffer member = ByteBuffer.allocate(name.length() + TAIL).put(Texts.bytes(name));
    if (old == null) {
      member.putFloat(given.score()).putInt((int) size()).put((byte) characters(given.text()));
    } else {
      float sum = given.score() + ByteBuffer.wrap(old).getFloat(name.length());
      // floatToIntBits makes every NaN the same on all processors.
      member.putInt(Float.floatToIntBits(increments ? sum : given.score()));
      member.put(old, member.position(), member.remaining());
    }
    if (set == ABSENT) {
      Args args = x.args;
      set = sets.createAs(ValueType.SUGGESTIONS, args.array(), args.offset(0), args.length(0));
    }
    replace(old, member.array(), x.seed);
    if (!given.payload().isEmpty()) {
      x.spend(given.payload().length());
      String key = payloadName(given.text());
      replace(find(key), Texts.bytes(key + given.payload()), x.seed);
    }
  }

  /** Returns whether the text had an entry. Removing the last entry removes the key. */
  boolean remove(String text) {
    byte[] old = find(name(text));
    removeMember(find(payloadName(text)));
    removeMember(old);
    return old != null;
  }

  /** The payload of an entry; empty if it has none. */
  String payload(String text) {
    String name = payloadName(text);
    byte[] member = find(name);
    return member == null ? "" : Texts.of(member).substring(name.length());
  }

  /** The number of entries whose case-folded text sorts before {@code folded}. */
  long rankOf(String folded) {
    return rank(ENTRY + folded);
  }

  /** The rank after the last entry whose case-folded text has this prefix. */
  long rankAfter(String prefix) {
    return rank(ENTRY + prefix + (char) 0xff); // UTF-8 never has this byte.
  }

  Entry at(long rank) {
    sets.seek(set, rank);
    return entry.read(sets);
  }

  /** Visits the entries with ranks from {@code from}, inclusive, to {@code to}, exclusive. */
  void visit(long from, long to, Consumer<Entry> visitor) {
    long[] left = {to - from};
    if (from < to) {
      sets.visit(
          set,
          from,
          member -> {
            visitor.accept(entry.read(member));
            return --left[0] > 0;
          });
    }
  }

  private static String name(String text) {
    String folded = Texts.fold(text);
    return ENTRY + folded + '\0' + (folded.equals(text) ? "" : text) + '\0';
  }

  private static String payloadName(String text) {
    return PAYLOAD + text + '\0';
  }

  private long rank(String member) {
    return set == ABSENT ? 0 : sets.rank(set, 0, Texts.bytes(member), 0, member.length());
  }

  /** The sorted-set member that begins with {@code name}; null if there is none. */
  private byte @Nullable [] find(String name) {
    long rank = rank(name);
    if (rank(name.substring(0, name.length() - 1) + '\1') == rank) {
      return null;
    }
    sets.seek(set, rank);
    byte[] member = new byte[sets.length()];
    sets.read(member, 0);
    return member;
  }

  /**
   * Replaces a sorted-set member. The new member is added before the old one is removed, so that
   * the set is never empty.
   */
  private void replace(byte @Nullable [] old, byte[] member, long seed) {
    if (!Arrays.equals(old, member)) {
      set = sets.put(set, 0, member, 0, member.length, seed);
      removeMember(old);
    }
  }

  private void removeMember(byte @Nullable [] member) {
    if (member != null) {
      set = sets.remove(set, member, 0, member.length);
    }
  }
}
