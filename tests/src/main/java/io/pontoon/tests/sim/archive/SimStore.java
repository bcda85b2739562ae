package io.pontoon.tests.sim.archive;

import io.pontoon.node.raft.Entry;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An object store in memory. A call takes simulated time, and may fail or kill its caller. A
 * hostile store also has each {@link ObjectFault} and {@link PageFault}.
 */
@NullMarked
final class SimStore implements ObjectStore {
  private static final long MILLI = 1_000_000;

  private static final int HOSTILE_PAGE_ENTRIES = 40;

  /** Unwinds an archiver that is killed in the middle of a call. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final SimWorld world;
  private final SimRandom chance;
  final NavigableMap<String, byte[]> objects = new TreeMap<>();
  final Set<String> unlisted = new HashSet<>();

  /** Supplies the fault, if any, of each page that is served. */
  Supplier<Optional<PageFault>> pageFaults = Optional::empty;

  int pageEntries = PAGE_ENTRIES_MAX;
  private boolean isHostile;
  private final long faultsUntil;
  private long downUntil;
  private boolean takesTime = true;

  SimStore(SimWorld world) {
    this.world = world;
    this.chance = world.chance().stream("store");
    this.faultsUntil = world.plan().safetyNanos();
  }

  void turnHostile() {
    isHostile = true;
    pageEntries = HOSTILE_PAGE_ENTRIES;
    pageFaults =
        () ->
            strikes(0.05)
                ? Optional.of(chance.pick(List.of(PageFault.values())))
                : Optional.empty();
  }

  boolean isHostile() {
    return isHostile;
  }

  /** Makes later calls stop advancing the simulated world. */
  void freeze() {
    takesTime = false;
  }

  private boolean strikes(double probability) {
    return world.time() < faultsUntil && chance.chance(probability);
  }

  private void before() throws StoreException {
    if (takesTime) {
      world.until(world.time() + chance.between(1, 5) * MILLI);
    }
    if (strikes(0.01)) {
      downUntil = world.time() + chance.between(1, 800) * MILLI;
    }
    if (world.time() < downUntil) {
      throw new StoreException(StoreException.Kind.UNAVAILABLE, "the store is down", null);
    }
  }

  private void change(String name, byte @Nullable [] content) throws StoreException {
    before();
    Runnable change = () -> objects.compute(name, (_, _) -> content);
    if (strikes(0.015)) {
      world.say(() -> "the archiver is killed, and its call for " + name + " arrives late");
      world.after(chance.between(0, 400) * MILLI, change);
      throw new Killed();
    }
    change.run();
    if (strikes(0.01)) {
      throw new StoreException(StoreException.Kind.UNAVAILABLE, "the reply is lost", null);
    }
  }

  @Override
  public void put(String name, byte[] content) throws StoreException {
    world.say(() -> "the archiver stores " + name);
    change(name, content);
    if (isHostile && strikes(0.04)) {
      ObjectFault fault = chance.pick(List.of(ObjectFault.values()));
      String victim = chance.pick(List.copyOf(objects.keySet()));
      world.say(() -> "the store's fault " + fault + " strikes " + victim);
      fault.strike(victim, objects, unlisted);
    }
  }

  @Override
  public void delete(String name) throws StoreException {
    change(name, null);
  }

  @Override
  public byte[] get(String name) throws StoreException {
    before();
    byte[] content = objects.get(name);
    if (content == null) {
      throw new StoreException(StoreException.Kind.MISSING, name + " is missing", null);
    }
    return content;
  }

  @Override
  public Page list(String prefix, String after) throws StoreException {
    before();
    List<Entry> entries =
        objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
            .filter(object -> !unlisted.contains(object.getKey()))
            .map(object -> new Entry(object.getKey(), object.getValue().length))
            .toList();
    int first = (int) entries.stream().filter(entry -> entry.name().compareTo(after) <= 0).count();
    return pageFaults
        .get()
        .map(fault -> fault.serve(entries, first, pageEntries))
        .orElseGet(() -> PageFault.page(entries, first, pageEntries));
  }

  @Override
  public String url(String name) {
    return name;
  }
}
