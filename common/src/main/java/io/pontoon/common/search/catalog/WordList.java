package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.PrefixRules;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A spelling dictionary, or the synonyms or expiry of an index, in the {@link SearchCatalog}.
 *
 * @param keyspace the private keyspace that it belongs to; empty for the common one
 * @param name of the dictionary or the index
 */
@NullMarked
public record WordList(Kind kind, String keyspace, String name, SortedWords words) {
  /**
   * The byte that marks a word list among the index definitions in the encoded catalog. It follows
   * an ID of 0.
   */
  private static final int MARK = 0xff;

  /** The constants' names are stored, so they must not change. */
  public enum Kind {
    DICTIONARY,
    /** The synonyms of an index, in the encoding of {@link Synonyms}. */
    SYNONYMS,
    /** One word: the Unix time in ms at which a TEMPORARY index expires. */
    EXPIRY
  }

  /** The list's name as users outside a private keyspace must write it. */
  public String qualifiedName() {
    return keyspace.isEmpty() ? name : PrefixRules.PRIVATE_KEYSPACE + keyspace + ":" + name;
  }

  public WordList withWords(SortedWords changed) {
    return new WordList(kind, keyspace, name, changed);
  }

  /** The list's approximate size in the catalog. */
  public long bytes() {
    return 32L + keyspace.length() + name.length() + words.bytes();
  }

  /** The element of {@code lists} that has this list's name, or an empty list if there is none. */
  WordList storedIn(List<WordList> lists) {
    return lists.stream()
        .filter(this::isNamedLike)
        .findFirst()
        .orElse(withWords(SortedWords.EMPTY));
  }

  /**
   * Whether groups need a copy of the list. They need every expiry. They also need the lists of a
   * private keyspace, but only to count them against that keyspace's quota.
   */
  boolean concernsGroups() {
    return kind == Kind.EXPIRY || !keyspace.isEmpty();
  }

  boolean isNamedLike(WordList other) {
    return kind == other.kind && name.equals(other.name) && keyspace.equals(other.keyspace);
  }

  void write(ByteWriter to) {
    to.putLong(0);
    to.putByte(MARK);
    to.putText(kind.name());
    to.putText(keyspace);
    to.putText(name);
    to.putText(words.packed());
  }

  /**
   * Whether a word list begins at this offset of the encoded catalog. A list begins with zeros,
   * whereas an index definition begins with its random ID.
   */
  static boolean beginsAt(byte[] value, int at) {
    return at + Long.BYTES < value.length
        && ByteBuffer.wrap(value).getLong(at) == 0
        && value[at + Long.BYTES] == (byte) MARK;
  }

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  static WordList read(ByteReader from) {
    from.skip(Long.BYTES + 1);
    Kind kind = Kind.valueOf(from.nextText());
    String keyspace = from.nextText();
    String name = from.nextText();
    String packed = from.nextText();
    if (!packed.isEmpty() && !packed.endsWith("\0")) {
      throw new IllegalArgumentException("a damaged list of words");
    }
    return new WordList(kind, keyspace, name, new SortedWords(packed));
  }
}
