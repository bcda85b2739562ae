package io.pontoon.tests.sim.archive;

import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.StoreException;
import java.util.NavigableMap;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Shows stored objects without taking simulated time, so that a reader does not change a world. */
@NullMarked
final class StoreView implements ObjectStore {
  private final NavigableMap<String, byte[]> objects;
  private final Set<String> unlisted;
  boolean isDown;

  StoreView(NavigableMap<String, byte[]> objects, Set<String> unlisted) {
    this.objects = objects;
    this.unlisted = unlisted;
  }

  private void checkUp() throws StoreException {
    if (isDown) {
      throw new StoreException(StoreException.Kind.UNAVAILABLE, "the store is down", null);
    }
  }

  @Override
  public void put(String name, byte[] content) {
    objects.put(name, content);
  }

  @Override
  public byte[] get(String name) throws StoreException {
    checkUp();
    byte[] content = objects.get(name);
    if (content == null) {
      throw new StoreException(StoreException.Kind.MISSING, name + " is missing", null);
    }
    return content;
  }

  @Override
  public Page list(String prefix, String after) throws StoreException {
    checkUp();
    return new Page(
        objects.tailMap(after, false).entrySet().stream()
            .filter(
                object -> object.getKey().startsWith(prefix) && !unlisted.contains(object.getKey()))
            .map(object -> new Entry(object.getKey(), object.getValue().length))
            .toList(),
        false);
  }

  @Override
  public void delete(String name) {
    objects.remove(name);
  }

  @Override
  public String url(String name) {
    return name;
  }
}
