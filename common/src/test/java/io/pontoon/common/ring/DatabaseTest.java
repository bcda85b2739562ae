package io.pontoon.common.ring;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Arrays;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class DatabaseTest {
  @Property
  void aNameHasTheSlotAndTheDatabaseOfItsKey(
      @ForAll byte[] key, @ForAll @IntRange(max = Database.COUNT - 1) int database) {
    byte[] name = Database.named(database, key);
    assertEquals(Slots.plain(key), Slots.plain(name));
    assertEquals(database, Database.of(name, 0, name.length));
    int prefix = Database.prefixLength(name, 0, name.length);
    assertArrayEquals(key, Arrays.copyOfRange(name, prefix, name.length));
  }

  @Test
  void aKeyThatLooksLikeANameOfAnotherDatabaseIsNone() {
    byte[] name = Database.named(3, new byte[] {'k'});
    byte[] key = Database.named(0, name);
    assertFalse(Arrays.equals(name, key));
    assertEquals(0, Database.of(key, 0, key.length));
    assertEquals(Slots.plain(name), Slots.plain(key));
    assertArrayEquals(Database.named(5, name), Database.renamed(5, key, 0, key.length));
  }

  @Test
  void otherKeysOfTheFirstDatabaseAreTheirOwnNames() {
    byte[] key = {(byte) 0xfe, 1, 2, 3, 4};
    assertArrayEquals(key, Database.named(0, key));
  }
}
