package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.PrefixRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One index in the {@link SearchCatalog}. Strings have one character for each byte.
 *
 * @param id random, and different for each definition that the index has had
 * @param keyspace the private keyspace of its creator; empty for the common one
 * @param words the canonical form of its definition, with names as its creator knows them
 * @param partialUntil Unix time in ms until which queries may be answered before the first backfill
 *     has ended; 0 once it is known to have ended
 * @param bytes its approximate size in the catalog; cached because every change sums all sizes
 */
@NullMarked
public record IndexEntry(
    long id,
    String keyspace,
    List<String> words,
    List<String> aliases,
    long partialUntil,
    long bytes) {
  public IndexEntry(
      long id, String keyspace, List<String> words, List<String> aliases, long partialUntil) {
    this(
        id,
        keyspace,
        words,
        aliases,
        partialUntil,
        24L + keyspace.length() + bytes(words) + bytes(aliases));
  }

  public String name() {
    return words.get(0);
  }

  /** The index's name or alias as users outside a private keyspace must write it. */
  public String qualified(String name) {
    return keyPrefix() + name;
  }

  /** The prefix of the stored name of each of the index's keys. */
  public String keyPrefix() {
    return keyspace.isEmpty() ? "" : PrefixRules.PRIVATE_KEYSPACE + keyspace + ":";
  }

  public boolean isNamed(String inKeyspace, String name) {
    return name().equals(name) && keyspace.equals(inKeyspace);
  }

  IndexEntry withAlias(String alias, boolean present) {
    List<String> changed = new ArrayList<>(aliases);
    changed.remove(alias);
    if (present) {
      changed.add(alias);
    }
    return new IndexEntry(id, keyspace, words, List.copyOf(changed), partialUntil);
  }

  private static long bytes(List<String> texts) {
    long bytes = texts.size();
    for (String text : texts) {
      bytes += text.length();
    }
    return bytes;
  }

  /** A copy of this entry that records the end of the index's first backfill. */
  public IndexEntry backfilled() {
    return new IndexEntry(id, keyspace, words, aliases, 0);
  }

  public byte[] encode() {
    ByteWriter to = new ByteWriter(256);
    write(to);
    return to.toBytes();
  }

  void write(ByteWriter to) {
    to.putLong(id);
    to.putText(keyspace);
    writeAll(words, to);
    writeAll(aliases, to);
    to.putVarint(partialUntil);
  }

  private static void writeAll(List<String> texts, ByteWriter to) {
    to.putVarint(texts.size());
    texts.forEach(to::putText);
  }

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  public static IndexEntry read(ByteReader from) {
    IndexEntry entry =
        new IndexEntry(
            from.nextLong(), from.nextText(), readAll(from), readAll(from), from.nextVarint());
    if (entry.words.isEmpty()) {
      throw new IllegalArgumentException("an index without a name");
    }
    return entry;
  }

  private static List<String> readAll(ByteReader from) {
    List<String> texts = new ArrayList<>();
    for (int left = from.nextLength(); left > 0; left--) {
      texts.add(from.nextText());
    }
    return List.copyOf(texts);
  }
}
