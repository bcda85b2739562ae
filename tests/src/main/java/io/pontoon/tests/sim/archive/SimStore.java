package io.pontoon.tests.sim.archive;

import io.pontoon.node.raft.Entry;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.StoreException;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An object store in memory. A call takes simulated time, and may fail or kill its caller. */
@NullMarked
final class SimStore implements ObjectStore {
  private static final long MILLI = 1_000_000;

  /** Unwinds an archiver that is killed in the middle of a call. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final SimWorld world;
  private final SimRandom chance;
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();
  private final long faultsUntil;
  private long downUntil;
  private boolean takesTime = true;

  SimStore(SimWorld world) {
    this.world = world;
    this.chance = world.chance().stream("store");
    this.faultsUntil = world.plan().safetyNanos();
  }

  /** From here on calls leave the world alone. */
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
        objects.tailMap(after, false).entrySet().stream()
            .filter(object -> object.getKey().startsWith(prefix))
            .map(object -> new Entry(object.getKey(), object.getValue().length))
            .toList();
    return new Page(entries, false);
  }

  @Override
  public String url(String name) {
    return name;
  }
}
