package io.pontoon.node.search.document;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A hash, without its expired fields. */
@NullMarked
final class StoredHash implements StoredDocument {
  private static final int UNITS_OF_LOOKUP = 10;

  private final DocumentReader reader;
  private final Hashes hashes;
  private final long entry;
  private final long time;
  private long lastsUntil;
  private boolean hasReadField;

  StoredHash(DocumentReader reader, Keyspace keyspace, long entry, long time, long lastsUntil) {
    this.reader = reader;
    this.hashes = keyspace.hashes();
    this.entry = entry;
    this.time = time;
    this.lastsUntil = lastsUntil;
  }

  @Override
  public @Nullable List<Object> values(Field field) {
    String text = first(field.identifier());
    if (text == null || field.type() != FieldType.NUMERIC) {
      return text == null ? null : List.of(text);
    }
    double number = ByteStrings.number(text);
    if (Double.isNaN(number)) {
      throw new SearchException("Invalid numeric value: '" + SearchException.excerpt(text) + "'");
    }
    return List.of(number);
  }

  @Override
  public @Nullable String first(String path) {
    byte[] name = ByteStrings.bytes(path);
    reader.countWork(UNITS_OF_LOOKUP);
    return hashes.find(entry, name, 0, name.length) && noteIfAlive() ? value() : null;
  }

  @Override
  public void load(
      String name, String path, boolean allMatches, BiConsumer<String, @Nullable String> to) {
    String text = first(path);
    if (text != null) {
      to.accept(name, text);
    }
  }

  @Override
  public void loadAll(boolean allMatches, BiConsumer<String, String> to) {
    hashes.visit(
        entry,
        field -> {
          if (noteIfAlive()) {
            reader.reserve(field.nameLength());
            byte[] name = new byte[field.nameLength()];
            field.readName(name, 0);
            to.accept(ByteStrings.of(name), value());
          }
          return true;
        });
  }

  @Override
  public long lastsUntil() {
    if (!hasReadField && hashes.hasExpiry(entry)) {
      // No field was read, so use the expiry of the first live field. The key lasts that long.
      hashes.visit(entry, _ -> !noteIfAlive());
    }
    return lastsUntil;
  }

  /**
   * Returns whether the current hash field has not expired. If so, the document's deadline is
   * lowered to the field's expiry time.
   */
  private boolean noteIfAlive() {
    long expireAt = hashes.expireAt();
    if (expireAt != Keyspace.NO_EXPIRY) {
      if (expireAt < time) {
        return false;
      }
      lastsUntil = Math.min(lastsUntil, expireAt);
    }
    hasReadField = true;
    return true;
  }

  private String value() {
    reader.reserve(hashes.valueLength());
    byte[] value = new byte[hashes.valueLength()];
    hashes.readValue(value, 0);
    return ByteStrings.of(value);
  }
}
