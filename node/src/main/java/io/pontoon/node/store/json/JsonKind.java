package io.pontoon.node.store.json;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The kinds of JSON values. {@link #NUMBER} is a double. */
@NullMarked
public enum JsonKind {
  NULL,
  BOOLEAN,
  INTEGER,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT;

  /** The name that JSON.TYPE returns. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean isNumeric() {
    return this == INTEGER || this == NUMBER;
  }

  public boolean isContainer() {
    return this == ARRAY || this == OBJECT;
  }
}
