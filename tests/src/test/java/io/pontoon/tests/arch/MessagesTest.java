package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.replica.machine.KeyRanks;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/**
 * Every message that the product decodes somewhere: it arrives as it was sent, and damaged bytes
 * are a message too or make the codec's one exception, at a bounded price.
 */
@Tag("integration")
class MessagesTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** What a message of a few hundred bytes may take: a map has places for 16,384 slots, twice. */
  private static final long ALLOCATED_MAX = 1 << 20;

  @Provide
  static Arbitrary<Class<? extends Record>> messages() {
    return Arbitraries.of(MessageFields.MESSAGES);
  }

  @Property(tries = 1000)
  void everyMessageArrivesAsItWasSentAndNoneThatIsCut(
      @ForAll("messages") Class<? extends Record> type, @ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] sent = MessageCodec.encode(type.cast(any(type, random)));
    assertArrayEquals(sent, MessageCodec.encode(MessageCodec.decode(type, sent)));
    byte[] cut = Arrays.copyOf(sent, random.nextInt(sent.length));
    assertThrows(IllegalArgumentException.class, () -> MessageCodec.decode(type, cut));
    byte[] more = Arrays.copyOf(sent, sent.length + 1);
    assertThrows(IllegalArgumentException.class, () -> MessageCodec.decode(type, more));
  }

  @Property(tries = 5_000)
  void damagedBytesAreRefusedOrAMessageAtABoundedPrice(
      @ForAll("messages") Class<? extends Record> type, @ForAll long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] bytes = MessageCodec.encode(type.cast(any(type, random)));
    for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
      byte[] numbers = {0, 1, 2, 3, 4, 5, 6, 7, 0x7f, -1, -128, (byte) random.nextInt()};
      int at = random.nextInt(bytes.length);
      // Several at once: a length of five bytes is up to 2 GB.
      Arrays.fill(
          bytes,
          at,
          Math.min(bytes.length, at + 1 + random.nextInt(5)),
          numbers[random.nextInt(numbers.length)]);
    }
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      MessageCodec.decode(type, bytes);
    } catch (IllegalArgumentException refused) {
      // as it should be
    }
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < ALLOCATED_MAX, allocated + " bytes for " + bytes.length);
  }

  /** A value that the type's constructor accepts. */
  private static Object any(Type type, SplittableRandom random) {
    if (type instanceof ParameterizedType list) {
      List<Object> values = new ArrayList<>();
      for (int left = random.nextInt(4); left > 0; left--) {
        values.add(any(list.getActualTypeArguments()[0], random));
      }
      return values;
    }
    Class<?> plain = (Class<?>) type;
    if (plain == int.class || plain == Integer.class) {
      return random.nextInt(12) == 0 ? random.nextInt() : random.nextInt(100);
    } else if (plain == long.class || plain == Long.class) {
      return random.nextLong() >> random.nextInt(64);
    } else if (plain == boolean.class) {
      return random.nextBoolean();
    } else if (plain == String.class) {
      return "aé€😀".repeat(random.nextInt(4));
    } else if (plain == byte[].class) {
      return new byte[random.nextInt(300)];
    } else if (plain.isEnum()) {
      return plain.getEnumConstants()[random.nextInt(plain.getEnumConstants().length)];
    } else if (plain == PrefixRules.class) {
      return new PrefixRules(List.of("bull:*:", "rq:").subList(0, random.nextInt(3)));
    } else if (plain == KeyRanks.class) {
      return new KeyRanks(random.nextInt(1_000), random.longs(random.nextInt(4), 0, 1L << 40));
    } else if (plain == SlotOwners.class) {
      return new SlotOwners(new int[SlotOwners.SLOTS]).with(7, random.nextInt(SlotOwners.SLOTS));
    }
    return record(plain, random);
  }

  private static Object record(Class<?> type, SplittableRandom random) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      for (int tries = 0; tries < 10_000; tries++) {
        try {
          return constructor.newInstance(
              Arrays.stream(components).map(one -> any(one.getGenericType(), random)).toArray());
        } catch (InvocationTargetException refused) {
          // others may do
        }
      }
    } catch (ReflectiveOperationException wrong) {
      throw new AssertionError(wrong);
    }
    throw new AssertionError("no values are found that make a " + type);
  }
}
