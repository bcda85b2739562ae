package io.pontoon.node.store.staging;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Encodes a value of any type with its expiry and all its pages, so that it can be stored under its
 * key in another slot or another keyspace. The encoding is durable.
 */
@NullMarked
public final class MovedValues {
  private static final int WHOLE = 0;

  /**
   * The format code of a large hash with expiring fields. Its expiry times are in a second series
   * of pages, which only {@link StagedValues} can transfer.
   */
  private static final int STAGED = 1;

  private final Keyspace keyspace;
  private final StagedValues staged;
  private final ByteWriter value = new ByteWriter(256);

  public MovedValues(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.staged = new StagedValues(keyspace);
  }

  /** Returns false, and writes nothing, if the value has more than about {@code most} bytes. */
  public boolean write(long entry, int most, ByteWriter to) {
    value.clear();
    boolean stages = keyspace.wholeValues().hasSeparateExpiryPages(entry);
    boolean fits =
        stages
            ? staged.read(entry, StagedValues.Position.FIRST, most, value) == null
            : keyspace.wholeValues().writeWhole(entry, most, value);
    if (fits) {
      to.putByte(stages ? STAGED : WHOLE);
      to.putVarint(keyspace.expiry().dueAt(entry) + 1);
      to.putSized(value.array(), 0, value.length());
    }
    return fits;
  }

  /**
   * Stores what {@link #write} wrote.
   *
   * @param random for the ids of pages; the same on all replicas
   */
  public void put(byte[] key, ByteReader from, LongSupplier random) {
    boolean stages = from.nextByte() == STAGED;
    long dueAt = from.nextVarint() - 1;
    byte[] bytes = from.nextSized();
    if (stages) {
      int slot = keyspace.rules().slot(key);
      long id = freeIds(slot, random);
      keyspace.remove(key, 0, key.length);
      staged.append(slot, id, bytes, 0);
      staged.attach(id, key);
    } else {
      keyspace.wholeValues().takeWhole(key, 0, key.length, bytes, 0, dueAt, random.getAsLong());
    }
  }

  /** The first of {@link StagedValues#IDS} consecutive ids that no value of the slot has. */
  private long freeIds(int slot, LongSupplier random) {
    Pages pages = keyspace.writer().pages();
    while (true) {
      long first = random.getAsLong();
      int free = 0;
      while (free < StagedValues.IDS && pages.freeId(slot, first + free) == first + free) {
        free++;
      }
      if (free == StagedValues.IDS) {
        return first;
      }
    }
  }
}
