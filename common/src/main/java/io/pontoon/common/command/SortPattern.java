package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The argument of SORT's BY or GET, such as {@code name_*} or {@code user_*->name}. An element's
 * bytes take the place of the star.
 */
@NullMarked
public final class SortPattern {
  /** The database of the sorted key. */
  private final int database;

  private final boolean isElement;
  private final boolean hasStar;
  private final byte[] before;
  private final byte[] behind;
  private final byte @Nullable [] field;

  public SortPattern(Args sort, int argument) {
    database = Database.of(sort.array(), sort.offset(0), sort.length(0));
    byte[] text = sort.bytes(argument);
    int star = indexOf(text, 0, '*');
    isElement = text.length == 1 && text[0] == '#';
    hasStar = star < text.length;
    int arrow = star;
    do {
      arrow = indexOf(text, arrow + 1, '-');
    } while (arrow < text.length - 1 && text[arrow + 1] != '>');
    boolean hasField = arrow < text.length - 2;
    before = Arrays.copyOf(text, star);
    behind = hasStar ? Arrays.copyOfRange(text, star + 1, hasField ? arrow : text.length) : before;
    field = hasField ? Arrays.copyOfRange(text, arrow + 2, text.length) : null;
  }

  private static int indexOf(byte[] text, int from, char wanted) {
    int at = from;
    while (at < text.length && text[at] != wanted) {
      at++;
    }
    return Math.min(at, text.length);
  }

  /** Whether it is {@code #}, which stands for the element itself. */
  public boolean isElement() {
    return isElement;
  }

  /** A pattern without a star leads to no key. */
  public boolean hasStar() {
    return hasStar;
  }

  /** The key to which a pattern with a star leads, by the name that nodes know. */
  public byte[] key(byte[] element) {
    byte[] key = Arrays.copyOf(before, before.length + element.length + behind.length);
    System.arraycopy(element, 0, key, before.length, element.length);
    System.arraycopy(behind, 0, key, before.length + element.length, behind.length);
    return Database.named(database, key);
  }

  /** The field of that key's hash; null if the pattern reads a string. */
  public byte @Nullable [] field() {
    return field;
  }
}
