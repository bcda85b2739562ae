package io.pontoon.ops.objectstore;

import io.pontoon.ops.objectstore.ObjectStore.Entry;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Fetches the next objects of a list in parallel, so that a store's latency is paid rarely. */
@NullMarked
final class ReadAhead implements ObjectStore.Reads {
  /**
   * The maximum number of parallel requests. At 50 ms each, they fetch a day's 86,400 log objects
   * in 90 seconds.
   */
  static final int REQUESTS_MAX = 48;

  /**
   * The limit on the total size of the objects that are being fetched or are waiting to be read. A
   * larger object is fetched alone.
   */
  static final long BYTES_MAX = Math.min(48 << 20, Runtime.getRuntime().maxMemory() / 8);

  private record Fetch(long size, FutureTask<byte[]> content) {}

  private final ObjectStore store;
  private final Iterator<Entry> objects;
  private final ArrayDeque<Fetch> fetches = new ArrayDeque<>();
  private @Nullable Entry waiting;
  private long bytes;

  ReadAhead(ObjectStore store, Iterator<Entry> objects) {
    this.store = store;
    this.objects = objects;
  }

  @Override
  public byte[] next() throws StoreException {
    fill();
    Fetch first = fetches.remove();
    bytes -= first.size();
    try {
      return first.content().get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof StoreException own) {
        throw own;
      }
      throw new IllegalStateException(failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          StoreException.Kind.UNAVAILABLE, "the download was interrupted", interrupted);
    }
  }

  private void fill() {
    while (fetches.size() < REQUESTS_MAX && (waiting != null || objects.hasNext())) {
      Entry object = waiting != null ? waiting : objects.next();
      if (!fetches.isEmpty() && bytes + object.size() > BYTES_MAX) {
        waiting = object;
        return;
      }
      waiting = null;
      FutureTask<byte[]> content = new FutureTask<>(() -> store.get(object.name()));
      fetches.add(new Fetch(object.size(), content));
      bytes += object.size();
      Thread.startVirtualThread(content);
    }
  }

  @Override
  public void close() {
    fetches.forEach(fetch -> fetch.content().cancel(true));
    fetches.clear();
  }
}
