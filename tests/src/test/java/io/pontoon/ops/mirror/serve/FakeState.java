package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.mirror.BatchSink;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A state of strings, whose steps a test supplies. */
final class FakeState implements MirrorState {
  static final String LIBRARY =
      "#!lua name=one\nredis.register_function('one', function() return 1 end)";

  interface Step {
    void run(BatchSink sink) throws IOException;
  }

  final AtomicInteger dumps = new AtomicInteger();
  volatile boolean isReady = true;
  volatile boolean isAtCut = true;
  volatile Step afterDump = _ -> {};
  volatile StoreException outage;
  volatile List<List<byte[]>> definitions = List.of();

  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
  private final Map<String, String> keys = new ConcurrentSkipListMap<>();

  FakeState() {
    then(_ -> {}); // This stands for the base, after which the mirror polls often.
  }

  void then(Step step) {
    steps.add(step);
  }

  /** Adds a batch that sets these keys and values. */
  void set(String... pairs) {
    then(
        sink -> {
          for (int i = 0; i < pairs.length; i += 2) {
            keys.put(pairs[i], pairs[i + 1]);
            write(sink, "SET", pairs[i], pairs[i + 1]);
          }
          sink.commit();
        });
  }

  static void write(BatchSink sink, String... command) throws IOException {
    byte[] bytes = RespConnection.encode(List.of(command));
    sink.write(bytes, 0, bytes.length);
  }

  @Override
  public boolean advance(BatchSink sink) throws IOException {
    StoreException failure = outage;
    if (failure != null) {
      throw failure;
    }
    Step step = steps.poll();
    if (step != null) {
      step.run(sink);
    }
    return step != null;
  }

  @Override
  public boolean isAtCut() {
    return isReady && isAtCut;
  }

  @Override
  public long dump(RdbWriter to) throws IOException {
    dumps.incrementAndGet();
    to.key(245, LIBRARY.getBytes(US_ASCII), 0, LIBRARY.length());
    to.database(0);
    keys.forEach(
        (key, value) -> {
          to.key(0, key.getBytes(US_ASCII), 0, key.length());
          to.write(ByteBuffer.allocate(5).put((byte) 0x80).putInt(value.length()).array(), 0, 5);
          to.write(value.getBytes(US_ASCII), 0, value.length());
        });
    afterDump.run(null);
    return keys.size();
  }

  @Override
  public List<List<byte[]>> definitions() {
    return definitions;
  }

  @Override
  public Status status() {
    return new Status(isReady, isReady ? 1_000 : 0, keys.size(), 0, 0);
  }

  @Override
  public void close() {}
}
