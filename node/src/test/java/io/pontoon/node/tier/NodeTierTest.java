package io.pontoon.node.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.Store;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.ColdReadError;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tier whose memory and disk are both full, and the files that it may delete. */
@NullMarked
class NodeTierTest implements Clock, ColdTier.Waiter {
  private static final long MEMORY = 1 << 20;
  private static final int KEYS = 2_000;
  private static final String VALUE = "v".repeat(4_000);
  private static final Limits LIMITS = new Limits(64 << 20, 64 << 20, 64 << 20);

  private final SimDisk disk = new SimDisk();
  private final List<Exception> failures = new ArrayList<>();
  private final NodeTier tier = open(disk);
  private final Store store = new Store(LIMITS);
  private Runnable duringPause = () -> {};
  private long now;
  private int pauses;
  private int waits;

  NodeTierTest() throws IOException {
    store.keyspace.useTier(tier);
  }

  private NodeTier open(Disk on) throws IOException {
    return new NodeTier(
        new TierLimits(MEMORY, 10 * MEMORY, MEMORY, 256, MEMORY / 8),
        ColdDirectory.open(on, Runnable::run, this, 0, MEMORY, failures::add));
  }

  @Override
  public long monotonicNanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public boolean pause(long nanos) {
    now += nanos;
    pauses++;
    duringPause.run();
    return true;
  }

  @Override
  public void beginsWait(ColdTier.Shortage shortage) {
    assertTrue(tier.hasWaiters());
    waits++;
  }

  @Override
  public void endsWait() {
    assertFalse(tier.hasWaiters());
    waits--;
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void runOnLane() {
    Objects.requireNonNull(store.keyspace.tiering()).runOn(this);
  }

  private void write(boolean isOneCommand) {
    if (isOneCommand) {
      Stream<String> pairs =
          IntStream.range(0, KEYS).boxed().flatMap(i -> Stream.of("k" + i, VALUE));
      store.run(Stream.concat(Stream.of("MSET"), pairs).toArray(String[]::new));
    } else {
      IntStream.range(0, KEYS).forEach(i -> store.run("SET", "k" + i, VALUE));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void applyWaitsForTheDiskInsteadOfTakingMemory(boolean isOneCommand) {
    runOnLane();
    disk.limit(0);
    duringPause =
        () -> {
          assertEquals(1, waits);
          assertTrue(store.keyspace.size() * VALUE.length() < 1.3 * MEMORY);
          disk.limit(pauses < 30 ? 0 : Long.MAX_VALUE);
        };
    write(isOneCommand);

    assertTrue(pauses >= 30, pauses + " pauses");
    assertEquals(0, waits);
    assertEquals(KEYS, store.keyspace.size());
    assertEquals(List.of(), failures);
  }

  /** Each round first changes a few keys whose values have gone cold beside much garbage. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rewritesUnderAJournalNeedBoundedSpaceAndCanBeUndone(boolean isRandom) {
    int rewritten = KEYS / 2;
    int rounds = 40;
    write(false);
    Digest before = store.keyspace.digest();
    SplittableRandom random = new SplittableRandom(1);
    long limit = disk.used() + 3L * rewritten * VALUE.length();
    disk.limit(limit);
    tier.files().leaveFree(limit);
    runOnLane();
    duringPause = tier::stopWaiting;

    store.keyspace.journals().begin();
    for (int i = 0; i < rounds * rewritten; i++) {
      int number = isRandom ? random.nextInt(rewritten) : i % rewritten;
      store.run("APPEND", "k" + number, "x");
      if (i % rounds == 0) {
        store.run("SET", "k" + (rewritten + i / rounds), "short");
      }
    }
    store.keyspace.journals().undo();

    assertEquals(0, pauses);
    assertEquals(before, store.keyspace.digest());
  }

  @Test
  void aLongValueWaitsToo() {
    runOnLane();
    disk.limit(0);
    duringPause = disk::heal;
    store.run("SETRANGE", "long", Long.toString(8 * MEMORY), "x");

    assertTrue(pauses > 0);
    assertTrue(tier.usage().hotBytes() < MEMORY, tier.usage().toString());
  }

  @Test
  void aStoppingNodeEndsTheWait() {
    runOnLane();
    disk.limit(0);
    duringPause = tier::stopWaiting;
    assertThrows(ColdReadError.class, () -> write(false));
  }

  @Test
  void aStartSaysHowMuchIsMissing() {
    tier.starting(true);
    disk.limit(MEMORY);
    ColdReadError stop = assertThrows(ColdReadError.class, () -> write(false));

    assertTrue(tier.usage().hotBytes() < 1.3 * MEMORY, tier.usage().toString());
    NoRoomException full = assertInstanceOf(NoRoomException.class, stop.getCause());
    String message = String.valueOf(full.withUnread(6 << 20).getMessage());
    assertTrue(message.contains("free up to 7 MiB"), message);
  }

  @Test
  void aSyncThatLacksSpaceDoesNotStopTheNode() throws IOException {
    ColdDirectory files = open(withFullSyncs(Disk.class, disk)).files();
    ColdFiles.File file = Objects.requireNonNull(files.create(4_096, true));
    file.seal();

    assertTrue(files.isFull());
    assertEquals(List.of(), failures);
    file.delete();
  }

  private static <T> T withFullSyncs(Class<T> type, T sound) {
    InvocationHandler handler =
        (_, method, args) -> {
          if (method.getName().equals("sync")) {
            throw new Disk.NoSpaceException("a file");
          }
          Object result = method.invoke(sound, args);
          return result instanceof DiskFile file ? withFullSyncs(DiskFile.class, file) : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** For a moment, neither group counts a slot that moves between them. */
  @Test
  void theCopiesOfAMovingSlotDoNotLowerTheCapacity() {
    long data = 11 * MEMORY;
    long fixed = MEMORY * 9 / 10;
    tier.report(TierUsage.NONE, new TierUsage(fixed, fixed, 0, data - fixed, 0, data, 0));
    for (long settled : List.of(0L, data / 2)) {
      assertEquals(10 * MEMORY, tier.capacity(settled, data));
    }
  }

  @Test
  void filesOfOthersStay(@TempDir Path directory) throws IOException {
    List<String> foreign = List.of(".DS_Store", "1.values.old", "notes.values");
    for (String name : foreign) {
      Files.writeString(directory.resolve(name), "kept");
    }
    Files.writeString(directory.resolve("17.values"), "stale");
    try (Disk real = Disk.lock(directory)) {
      open(real).files().close();
      assertEquals(foreign, real.list());
    }
  }
}
