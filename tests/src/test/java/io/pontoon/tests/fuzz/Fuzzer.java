package io.pontoon.tests.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pontoon.tests.harness.TestSeed;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mutation fuzzer, without feedback from coverage. A parser must take each input or refuse it as
 * it says it does; anything else that it throws is a finding, and so is memory that it takes for a
 * length which the input only claims. The same seed gives the same inputs.
 */
final class Fuzzer {
  private static final Logger log = LoggerFactory.getLogger(Fuzzer.class);

  private static final int INPUTS = Integer.getInteger("hostile.inputs", 3_000);
  private static final int INPUT_MAX = 64 << 10;

  /** Bytes of heap that one input may cost, garbage included. */
  private static final long ALLOCATED_MAX = 64 << 20;

  /** Where lengths and counts go wrong: big-endian, and as varints. */
  static final List<byte[]> NUMBERS =
      Stream.of(
              "00",
              "01",
              "7f",
              "80",
              "ff",
              "7fff",
              "ffff",
              "00000000",
              "7fffffff",
              "80000000",
              "ffffffff",
              "09000000",
              "7fffffffffffffff",
              "8000000000000000",
              "ffffffffffffffff",
              "ffffffff07",
              "feffffff0f",
              "ffffffff0f",
              "ffffffffffffffffff01")
          .map(HexFormat.of()::parseHex)
          .toList();

  /** A parser under test. */
  @FunctionalInterface
  interface Target {
    /** Returns false when the input was refused in the proper way. It may change the array. */
    boolean takes(byte[] input, SplittableRandom random) throws Exception;
  }

  private final List<byte[]> corpus;
  private final List<byte[]> dictionary;
  private final SplittableRandom random = new SplittableRandom(TestSeed.VALUE);
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The first input of each kind of failure, by where it was thrown. */
  private final Map<String, String> findings = new TreeMap<>();

  /**
   * @param corpus sound inputs
   * @param dictionary pieces that mean something to the parser
   */
  Fuzzer(List<byte[]> corpus, List<byte[]> dictionary) {
    this.corpus = corpus;
    this.dictionary = dictionary;
  }

  /** Each character as one byte. */
  static List<byte[]> bytes(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }

  /** Fails with all findings, not at the first: a long run is not repeated for each. */
  void run(String name, Target target) throws Exception {
    for (byte[] sound : corpus) {
      assertTrue(target.takes(sound.clone(), random), () -> "refused: " + shown(sound));
    }
    int taken = 0;
    for (int i = 0; i < INPUTS; i++) {
      byte[] input = pick(corpus);
      do {
        input = mutated(input);
      } while (random.nextBoolean());
      taken += isTaken(target, input) ? 1 : 0;
    }
    log.info("{}: {} inputs, {} taken, {} findings", name, INPUTS, taken, findings.size());
    assertEquals("", String.join("\n", findings.values()), "-Dtest.seed=" + TestSeed.VALUE);
    assertTrue(taken > 0 && taken < INPUTS, taken + " were taken: the mutations miss the parser");
  }

  private boolean isTaken(Target target, byte[] input) {
    long before = threads.getCurrentThreadAllocatedBytes();
    try {
      boolean taken = target.takes(input.clone(), random);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      if (allocated > ALLOCATED_MAX) {
        findings.putIfAbsent("memory", allocated + " bytes allocated for " + shown(input));
      }
      return taken;
    } catch (Exception | AssertionError | StackOverflowError | OutOfMemoryError crash) {
      String where = crash instanceof StackOverflowError ? "" : place(crash);
      findings.computeIfAbsent(
          crash.getClass() + where, first -> crash + " at " + place(crash) + ": " + shown(input));
      return false;
    }
  }

  private static String place(Throwable crash) {
    return Stream.of(crash.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith("io.pontoon."))
        .findFirst()
        .map(StackTraceElement::toString)
        .orElse("a library");
  }

  private static String shown(byte[] input) {
    int length = Math.min(input.length, 400);
    return input.length + " bytes, " + HexFormat.of().formatHex(input, 0, length);
  }

  private byte[] pick(List<byte[]> from) {
    return from.get(random.nextInt(from.size()));
  }

  private byte[] mutated(byte[] input) {
    int at = random.nextInt(input.length + 1);
    byte[] word = pick(dictionary);
    return switch (random.nextInt(10)) {
      case 0 -> Arrays.copyOf(input, at);
      case 1 -> replaced(input, at, 1 + random.nextInt(8), new byte[0]);
      case 2 -> replaced(input, at, 0, word);
      case 3, 4 -> replaced(input, at, word.length, word);
      case 5 -> replaced(input, at, random.nextInt(16), piece(pick(corpus)));
      case 6 -> replaced(input, at, 0, repeated(random.nextBoolean() ? word : piece(input)));
      case 7 -> replaced(input, at, 1, new byte[] {(byte) random.nextInt()});
      case 8 -> changed(input, at, 1 << random.nextInt(8));
      default -> changed(input, at, random.nextBoolean() ? 1 : -1);
    };
  }

  private byte[] piece(byte[] of) {
    int from = random.nextInt(of.length + 1);
    return Arrays.copyOfRange(of, from, Math.min(of.length, from + 1 + random.nextInt(32)));
  }

  /** Mostly a few times; now and then thousands of times, for what nests or grows without bound. */
  private byte[] repeated(byte[] piece) {
    int times = 2 + random.nextInt(random.nextInt(200) == 0 ? 20_000 : 6);
    byte[] all = new byte[Math.min(INPUT_MAX, times * piece.length)];
    for (int i = 0; i < all.length; i++) {
      all[i] = piece[i % piece.length];
    }
    return all;
  }

  private static byte[] changed(byte[] input, int at, int by) {
    return at == input.length
        ? input
        : replaced(input, at, 1, new byte[] {(byte) (input[at] + by)});
  }

  private static byte[] replaced(byte[] input, int at, int count, byte[] by) {
    int end = Math.min(input.length, at + count);
    byte[] result = Arrays.copyOf(input, input.length - (end - at) + by.length);
    System.arraycopy(by, 0, result, at, by.length);
    System.arraycopy(input, end, result, at + by.length, input.length - end);
    return result;
  }
}
