package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.mirror.BatchSink;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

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
  volatile boolean isTargetSpecific;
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
    then(sink -> {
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
    dumpFunctions(to);
    scan(0, keys.size(), to);
    afterDump.run(null);
    return keys.size();
  }

  @Override
  public void dumpFunctions(RdbWriter to) {
    to.key(245, LIBRARY.getBytes(US_ASCII), 0, LIBRARY.length());
  }

  @Override
  public long scan(long cursor, int count, RdbWriter to) {
    List<byte[]> page =
        keys.keySet().stream()
            .skip(cursor)
            .limit(count)
            .map(key -> key.getBytes(US_ASCII))
            .toList();
    dumpKeys(0, page, to);
    return cursor + count < keys.size() ? cursor + count : 0;
  }

  @Override
  public void dumpKeys(int database, List<byte[]> names, RdbWriter to) {
    to.database(0);
    for (byte[] name : names) {
      String value = valueOf(database, name);
      if (value != null) {
        to.key(0, name, 0, name.length);
        to.write(ByteBuffer.allocate(5).put((byte) 0x80).putInt(value.length()).array(), 0, 5);
        to.write(value.getBytes(US_ASCII), 0, value.length());
      }
    }
  }

  @Override
  public List<Boolean> hasKeys(int database, List<byte[]> names) {
    return names.stream().map(name -> valueOf(database, name) != null).toList();
  }

  private String valueOf(int database, byte[] name) {
    return database == 0 ? keys.get(new String(name, US_ASCII)) : null;
  }

  /** Appends to a key at every poll, so that it never stays the same. */
  void keepAppending(String key) {
    then(sink -> {
      keys.merge(key, "x", String::concat);
      write(sink, "APPEND", key, "x");
      sink.commit();
      then(_ -> LockSupport.parkNanos(1_000_000));
      keepAppending(key);
    });
  }

  @Override
  public List<List<byte[]>> definitions() {
    return definitions;
  }

  @Override
  public Status status() {
    return new Status(
        isReady, isReady ? 1_000 : 0, Origin.UNKNOWN, keys.size(), 0, 0, isTargetSpecific);
  }

  @Override
  public void close() {}
}
