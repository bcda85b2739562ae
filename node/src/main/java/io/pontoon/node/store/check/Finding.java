package io.pontoon.node.store.check;

import io.pontoon.common.ring.Database;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * One fault that the structural check has found.
 *
 * @param database the key's database; 0 unless the kind is {@link Kind#DAMAGED_KEY}
 * @param key the key, with one character for each byte; empty for the other kinds
 */
@NullMarked
public record Finding(Kind kind, int database, String key, String problem) {
  public enum Kind {
    /** A value is incomplete or malformed, or shares its pages. */
    DAMAGED_KEY,

    /** Pages belong to no value. They only waste memory. */
    LEAKED_PAGES,

    /** A count or index that is derived from the entries disagrees with them. */
    BOOKKEEPING
  }

  /** A finding about a key. {@code name} includes the database prefix. */
  public static Finding ofKey(byte[] name, String problem) {
    int prefix = Database.prefixLength(name, 0, name.length);
    String key = new String(name, prefix, name.length - prefix, StandardCharsets.ISO_8859_1);
    return new Finding(Kind.DAMAGED_KEY, Database.of(name, 0, name.length), key, problem);
  }

  /** The text of an error reply about a damaged value, with the remedy. */
  public static String error(String subject, String problem) {
    return subject
        + " is damaged: "
        + problem
        + "; run 'pontoon check' to list all damaged keys, then delete them and write them again";
  }

  public static Finding of(Kind kind, String problem) {
    return new Finding(kind, 0, "", problem);
  }

  /** The key in double quotes, escaped as redis-cli reads it. */
  public String quotedKey() {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < key.length(); i++) {
      char next = key.charAt(i);
      if (next < ' ' || next > '~') {
        quoted.append("\\x").append(Integer.toHexString(0x100 | next), 1, 3);
      } else {
        quoted.append(next == '"' || next == '\\' ? "\\" : "").append(next);
      }
    }
    return quoted.append('"').toString();
  }

  @Override
  public String toString() {
    return kind == Kind.DAMAGED_KEY
        ? "key " + quotedKey() + " in database " + database + ": " + problem
        : problem;
  }
}
