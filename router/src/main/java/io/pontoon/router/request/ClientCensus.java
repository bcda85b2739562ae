package io.pontoon.router.request;

import io.pontoon.common.command.KeyCursor;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Counts what the clients of all loops subscribe to, watch and wait for, for INFO. */
@NullMarked
public final class ClientCensus {
  /** Counting keys stops after about this many bytes, so that INFO does not stall a loop. */
  private static final long BYTES_MAX = 8 << 20;

  private static final int BYTES_OF_KEY = 64;

  private final LongAdder subscribers = new LongAdder();
  private final LongAdder watchers = new LongAdder();
  private final LongAccumulator inputMax = new LongAccumulator(Math::max, 0);
  private final LongAccumulator outputMax = new LongAccumulator(Math::max, 0);
  private final LongAdder bytes = new LongAdder();
  private final Set<ByteBuffer> watched = ConcurrentHashMap.newKeySet();
  private final Set<ByteBuffer> awaited = ConcurrentHashMap.newKeySet();

  /** The keys that blocked XREADGROUP commands wait for. Deleting such a key ends the wait. */
  private final Set<ByteBuffer> required = ConcurrentHashMap.newKeySet();

  private ClientCensus() {}

  /** Calls {@code then} on the loop {@code caller}, with fields of INFO. */
  public static void take(RouterLoop caller, Consumer<Map<String, Object>> then) {
    ClientCensus census = new ClientCensus();
    caller
        .clients()
        .onEachLoop(
            caller, loop -> loop.forEachClient(census::add), () -> then.accept(census.fields()));
  }

  void add(ClientContext client) {
    subscribers.add(client.isSubscribed() ? 1 : 0);
    outputMax.accumulate(client.transport().unsentBytes());
    inputMax.accumulate(client.transport().queryBytes());
    var watch = client.transaction().watch();
    if (watch != null) {
      watchers.increment();
      watch.keys().stream()
          .takeWhile(key -> hasRoom(key.length))
          .forEach(key -> watched.add(ByteBuffer.wrap(key)));
    }
    if (client.blocked().waiting() != null) {
      client.blocked().waiting().addTo(this);
    }
  }

  /** Adds the keys of a blocked command. */
  public void addWait(Request request) {
    boolean needsKeys = request.spec().isWrite() && request.spec().group().equals("stream");
    KeyCursor keys = new KeyCursor();
    keys.reset(request.spec(), request.args());
    while (keys.next() && hasRoom(request.args().length(keys.index()))) {
      ByteBuffer key = ByteBuffer.wrap(request.args().bytes(keys.index()));
      awaited.add(key);
      if (needsKeys) {
        required.add(key);
      }
    }
  }

  private boolean hasRoom(int keyLength) {
    bytes.add((long) BYTES_OF_KEY + keyLength);
    return bytes.sum() <= BYTES_MAX;
  }

  private Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("client_recent_max_input_buffer", inputMax.get());
    fields.put("client_recent_max_output_buffer", outputMax.get());
    fields.put("pubsub_clients", subscribers.sum());
    fields.put("watching_clients", watchers.sum());
    fields.put("total_watched_keys", watched.size());
    fields.put("total_blocking_keys", awaited.size());
    fields.put("total_blocking_keys_on_nokey", required.size());
    return fields;
  }
}
