package io.pontoon.tests.sim.work;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.Exchange;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A client that writes a fixed set of keys and then lists them again and again, with SCAN, SCAN in
 * a MULTI, and KEYS. Nothing deletes these keys, so every complete pass must return all that were
 * not evicted, and KEYS each of them once. A pass continues at any router after an error or a lost
 * connection.
 */
@NullMarked
public final class ScanWork implements Work {
  /** Keys of many slots, with several prefixes for rules to match. */
  private static final List<String> SPREAD =
      IntStream.range(0, 60)
          .mapToObj(i -> (char) ('u' + i % 5) + "" + i % 3 + i + "~scan")
          .toList();

  /** More keys in one slot than fit in one page, so that cursors point into the slot. */
  private static final List<String> TAGGED =
      IntStream.range(0, 600).mapToObj(i -> "{z}" + i + "~scan").toList();

  /** The keys that faults should move. */
  static final List<String> KEYS =
      Stream.concat(SPREAD.stream(), TAGGED.stream().limit(20)).toList();

  private static final List<String> ALL = Stream.concat(SPREAD.stream(), TAGGED.stream()).toList();
  private static final String PATTERN = "*~scan";
  private static final int KEYS_OF_WRITE = 60;
  private static final int CURSOR_DIGITS_MAX = 14;

  private final SimWorld world;
  private final Set<String> seen = new HashSet<>();
  private int written;
  private String cursor = "0";
  private int passes;

  ScanWork(SimWorld world) {
    this.world = world;
  }

  /** How many complete passes were checked. */
  public int passes() {
    return passes;
  }

  @Override
  public SimProcess server(SimWorld of, SimRandom random) {
    return of.router(random);
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    SimRandom random = client.chance();
    if (written < ALL.size()) {
      return List.of(write());
    }
    if (random.chance(0.05)) {
      return List.of(new Exchange("KEYS " + PATTERN, this::onKeys));
    }
    if (random.chance(0.05)) {
      client.hangUp();
    }
    String scan = "SCAN " + cursor + " MATCH " + PATTERN + " COUNT " + random.magnitude(10, 200);
    if (random.chance(0.97)) {
      return List.of(new Exchange(scan, this::onPage));
    }
    return List.of(
        new Exchange("MULTI", reply -> {}),
        new Exchange(scan, reply -> {}),
        new Exchange(
            "EXEC", reply -> onPage(reply.isError() ? reply : reply.elements().getFirst())));
  }

  private PendingCommand write() {
    int end = Math.min(ALL.size(), written + KEYS_OF_WRITE);
    List<String> words = new ArrayList<>(List.of("MSET"));
    ALL.subList(written, end).forEach(key -> words.addAll(List.of(key, "1")));
    return new Exchange(
        String.join(" ", words), reply -> written = reply.isError() ? written : end);
  }

  private void onPage(Reply reply) {
    if (reply.isError()) {
      return;
    }
    cursor = reply.elements().getFirst().text();
    if (cursor.length() > CURSOR_DIGITS_MAX) {
      world.fail("long cursor", "SCAN returned the cursor %s", cursor);
    }
    reply.elements().getLast().elements().forEach(key -> seen.add(key.text()));
    if (cursor.equals("0")) {
      check("SCAN", seen);
      seen.clear();
      passes++;
    }
  }

  private void onKeys(Reply reply) {
    if (reply.isError()) {
      return;
    }
    Set<String> keys = new HashSet<>();
    for (Reply key : reply.elements()) {
      if (!keys.add(key.text())) {
        world.fail("repeated key", "KEYS returned %s twice", key.text());
      }
    }
    check("KEYS", keys);
  }

  private void check(String command, Set<String> found) {
    List<String> missed =
        ALL.stream().filter(key -> !found.contains(key) && !world.evictions().has(key)).toList();
    if (!missed.isEmpty()) {
      world.fail(
          "missed key", "%s missed %d keys, such as %s", command, missed.size(), missed.getFirst());
    }
  }
}
