package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** A store whose calls a test can observe, refuse and interleave. Used by one thread. */
final class WatchedStore implements ObjectStore {
  private final ObjectStore store;
  private @Nullable Executable beforeGet;
  private boolean isFull;
  private int refusals;
  private int longestListing;

  WatchedStore(ObjectStore store) {
    this.store = store;
  }

  void beforeNextGet(Executable action) {
    beforeGet = action;
  }

  void setFull(boolean full) {
    isFull = full;
  }

  int refusals() {
    return refusals;
  }

  int longestListing() {
    return longestListing;
  }

  void forgetLongestListing() {
    longestListing = 0;
  }

  @Override
  public void put(String name, byte[] content) throws StoreException {
    if (isFull) {
      refusals++;
      throw new StoreException(StoreException.Kind.FULL, "the store is full", null);
    }
    store.put(name, content);
  }

  @Override
  public byte[] get(String name) throws StoreException {
    Executable action = beforeGet;
    beforeGet = null;
    if (action != null) {
      assertDoesNotThrow(action);
    }
    return store.get(name);
  }

  @Override
  public Page list(String prefix, String after) throws StoreException {
    Page page = store.list(prefix, after);
    longestListing = Math.max(longestListing, page.entries().size());
    return page;
  }

  @Override
  public List<Entry> listAll(String prefix, String after) throws StoreException {
    List<Entry> all = store.listAll(prefix, after);
    longestListing = Math.max(longestListing, all.size());
    return all;
  }

  @Override
  public List<String> directories(String prefix) throws StoreException {
    return store.directories(prefix);
  }

  @Override
  public void delete(String name) throws StoreException {
    store.delete(name);
  }

  @Override
  public String url(String name) {
    return store.url(name);
  }
}
