package io.pontoon.ops.objectstore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.SealException.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SealerTest {
  private static final String OLD = "old " + "0a".repeat(32);
  private static final String NEW = "new: " + "1b".repeat(32);
  private static final String NAME = "v1/t/log/1";
  private static final byte[] TEXT = "a secret, ".repeat(20).getBytes(UTF_8);

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, (1 << 20) - 1, 1 << 20, (2 << 20) + 1})
  void contentOfAnySizeReturns(int size) throws Exception {
    byte[] random = new byte[size];
    new SplittableRandom(size).nextBytes(random);
    for (Sealer sealer : List.of(Sealer.unencrypted(), with(OLD))) {
      byte[] incompressible = sealer.seal(NAME, random);
      byte[] zeros = sealer.seal(NAME, new byte[size]);
      assertArrayEquals(random, sealer.open(NAME, incompressible));
      assertArrayEquals(new byte[size], sealer.open(NAME, zeros));
      assertTrue(incompressible.length < size + 200 && zeros.length < size / 50 + 200);
    }
  }

  @Test
  void chunksAreDeflatedOnlyIfThatSavesMuch() throws Exception {
    Sealer sealer = Sealer.unencrypted();
    byte[] largeValues = randomValuesBetweenKeys(1_000);
    byte[] smallValues = randomValuesBetweenKeys(100);
    byte[] stored = sealer.seal(NAME, largeValues);
    byte[] deflated = sealer.seal(NAME, smallValues);

    assertTrue(stored.length > largeValues.length, "deflated for a few percent");
    assertTrue(deflated.length < smallValues.length * 7 / 8, "not deflated");
    assertArrayEquals(largeValues, sealer.open(NAME, stored));
    assertArrayEquals(smallValues, sealer.open(NAME, deflated));
  }

  /** A log in which only the 32 bytes before each value compress. */
  private static byte[] randomValuesBetweenKeys(int valueBytes) {
    byte[] content = new byte[1 << 20];
    new SplittableRandom(valueBytes).nextBytes(content);
    for (int at = 0; at + 32 < content.length; at += 32 + valueBytes) {
      Arrays.fill(content, at, at + 32, (byte) 'k');
    }
    return content;
  }

  @Test
  void objectsOfTheFirstFormatOpen() throws Exception {
    String plain =
        "UE9OVE9PTkEALAABAAAAyAAAAAAAAAAAAAp2MS90L2xvZy8xAAAAAEZ3hHoDAAAAE0tUKE5NLkot0VFIHNIsALuJAv4=";
    String encrypted =
        "UE9OVE9PTkEAVwABAAAAyAvVRgcEFaVzAAp2MS90L2xvZy8xAANvbGQAKHF19KakqiiDwMLkJbpV7nGPxIAbhqK8bBVpPtqPk6q9TN3t2M0+BZJHvQ8+AwAAAB8QZ1V2NFYAE3pNCE8U46qVdpFTFRCGcrX4N4HKR3of";
    assertArrayEquals(TEXT, Sealer.unencrypted().open(NAME, Base64.getDecoder().decode(plain)));
    assertArrayEquals(TEXT, with(OLD).open(NAME, Base64.getDecoder().decode(encrypted)));
  }

  @Test
  void eachObjectHasItsOwnKey() throws Exception {
    Sealer sealer = with(OLD);
    byte[] content = "secret".getBytes(UTF_8);
    byte[] first = sealer.seal(NAME, content);
    byte[] second = sealer.seal(NAME, content);
    assertFalse(new String(first, ISO_8859_1).contains("secret"));
    int tail = first.length - 22;
    assertFalse(Arrays.equals(first, tail, tail + 6, second, tail, tail + 6));
  }

  @Test
  void everyChangedOrLostByteIsDamage() throws Exception {
    for (Sealer sealer : List.of(Sealer.unencrypted(), with(OLD))) {
      byte[] object = sealer.seal(NAME, TEXT);
      for (int at = 0; at < object.length; at++) {
        byte[] changed = object.clone();
        changed[at] ^= (byte) (1 << at % 8);
        assertFails(Kind.DAMAGED, NAME, sealer, changed);
        assertFails(Kind.DAMAGED, NAME, sealer, Arrays.copyOf(object, at));
      }
      assertFails(Kind.DAMAGED, "after its end", sealer, Arrays.copyOf(object, object.length + 1));
    }
  }

  @Test
  void chunksCannotBeSwapped() throws Exception {
    byte[] content = new byte[3 << 20];
    new SplittableRandom(1).nextBytes(content);
    for (Sealer sealer : List.of(Sealer.unencrypted(), with(OLD))) {
      byte[] object = sealer.seal(NAME, content);
      int header = ByteBuffer.wrap(object).getShort(8);
      int chunk = (object.length - header) / 3;
      byte[] swapped = object.clone();
      System.arraycopy(object, header, swapped, header + chunk, chunk);
      System.arraycopy(object, header + chunk, swapped, header, chunk);
      assertFails(Kind.DAMAGED, "checksum", sealer, swapped);
    }
  }

  @Test
  void aRotationKeepsOldObjectsReadable() throws Exception {
    byte[] before = with(OLD).seal(NAME, TEXT);
    Sealer rotated = with(NEW + "\r\n# retired\n\n" + OLD.replace("old", "renamed"));
    assertArrayEquals(TEXT, rotated.open(NAME, before));
    assertArrayEquals(TEXT, with(NEW).open(NAME, rotated.seal(NAME, TEXT)));
    assertFails(Kind.WRONG_KEY, "'old'", with(NEW.replace("new", "old")), before);
    assertFails(Kind.WRONG_KEY, "--archive.key-file", Sealer.unencrypted(), before);
  }

  @Test
  void aKeyRefusesUnencryptedObjects() throws Exception {
    byte[] forged = Sealer.unencrypted().seal(NAME, TEXT);
    assertFails(Kind.WRONG_KEY, "--archive.encryption none", with(OLD), forged);
  }

  @Test
  void foreignAndNewerObjectsAreNamed() throws Exception {
    Sealer sealer = with(OLD);
    assertFails(Kind.FOREIGN, "foreign", sealer, TEXT);
    assertFails(Kind.FOREIGN, "written as v1/t/log/2", sealer, sealer.seal("v1/t/log/2", TEXT));
    ByteBuffer newer = ByteBuffer.wrap(sealer.seal(NAME, TEXT)).putShort(10, (short) 2);
    assertFails(Kind.NEWER, "version 2", sealer, withChecksum(newer));
    ByteBuffer huge = ByteBuffer.wrap(sealer.seal(NAME, TEXT)).putInt(12, Integer.MAX_VALUE);
    assertFails(Kind.DAMAGED, "impossible size", sealer, withChecksum(huge));
  }

  @Test
  void keyFilesTakeWhatOpensslPrints() throws Exception {
    byte[] key = new byte[32];
    Arrays.fill(key, (byte) 0x0a);
    byte[] object = with("0A".repeat(32) + "\n").seal(NAME, TEXT);
    assertArrayEquals(TEXT, with(Base64.getEncoder().encodeToString(key)).open(NAME, object));
    for (String wrong : List.of("", "# none", "hunter2", "k " + "0a".repeat(31))) {
      String message = assertThrows(StartupException.class, () -> with(wrong)).getMessage();
      assertTrue(message.contains("openssl rand -hex 32") && !message.contains("hunter2"), message);
    }
  }

  private static byte[] withChecksum(ByteBuffer object) {
    int end = object.getShort(8) - 4;
    CRC32C crc = new CRC32C();
    crc.update(object.slice(0, end));
    byte[] bytes = new byte[object.limit()];
    object.putInt(end, (int) crc.getValue()).get(0, bytes);
    return bytes;
  }

  private static Sealer with(String keys) throws StartupException {
    return Sealer.encrypting(MasterKeys.parse(keys, "keys"), new SplittableRandom(7)::nextLong);
  }

  private static void assertFails(Kind kind, String words, Sealer sealer, byte[] object) {
    SealException failure = assertThrows(SealException.class, () -> sealer.open(NAME, object));
    assertEquals(kind, failure.kind(), failure.getMessage());
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
  }
}
