package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.disk.ScratchDisk;
import io.pontoon.tests.harness.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A mirror of a {@link FakeState} in this process, whose seconds pass only when a test says so. */
final class MirrorRig implements AutoCloseable {
  final FakeState state = new FakeState();
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  final Path directory;
  final Mirror mirror;
  volatile boolean isDiskFull;
  volatile long reservedBytes;

  private final List<RespConnection> clients = new ArrayList<>();
  private boolean isStopped;

  MirrorRig(Path directory, Map<String, String> flags) throws IOException, StartupException {
    this(directory, flags, RdbTarget.parse("redis-7.0"));
  }

  MirrorRig(Path directory, Map<String, String> flags, RdbTarget server)
      throws IOException, StartupException {
    this.directory = directory;
    MirrorConfig config = MirrorConfig.read(Map.of(), flags);
    Mirror.Options options =
        new Mirror.Options(
            config, server, 1 << 20, flags.get("requirepass"), Tls.open(config.tls()).clients());
    mirror =
        new Mirror(
            options,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new DataDirectory(
                directory,
                new ScratchDisk(
                    filling(Disk.class, Disk.lock(directory)), directory, _ -> reservedBytes)),
            (_, progress) -> {
              progress.accept("half of the base");
              return state;
            },
            failure::complete);
    until(() -> mirror.unready() == null);
  }

  /** Wraps a disk and its files, so that writes fail while {@link #isDiskFull}. */
  private <T> T filling(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, args) -> {
              if (isDiskFull && method.getName().equals("write")) {
                throw new Disk.NoSpaceException(directory.toString());
              }
              Object result = method.invoke(real, args);
              return result instanceof DiskFile file ? filling(DiskFile.class, file) : result;
            }));
  }

  static void until(BooleanSupplier condition) {
    Await.until("the mirror", Await.PATIENCE, condition);
  }

  RespConnection connect() {
    clients.add(RespConnection.open(mirror.port()));
    return clients.getLast();
  }

  RespConnection send(String... command) {
    RespConnection client = connect();
    client.send(command);
    return client;
  }

  /** A follower that has read its dump. */
  RespConnection follower() {
    RespConnection follower = send("PSYNC", "?", "-1");
    assertTrue(follower.readHead().startsWith("+FULLRESYNC "));
    dump(follower);
    return follower;
  }

  static String dump(RespConnection from) {
    return new String(from.readBytes(Integer.parseInt(from.readHead().substring(1))), ISO_8859_1);
  }

  /** Commits a batch that sets these keys and values. */
  void set(String... pairs) {
    long before = metric(MetricName.MIRROR_BATCHES);
    state.set(pairs);
    until(() -> metric(MetricName.MIRROR_BATCHES) > before);
  }

  void tick(int seconds) {
    for (int i = 0; i < seconds; i++) {
      mirror.followers().loop().submit(mirror::tick).syncUninterruptibly();
    }
  }

  long metric(MetricName name) {
    return mirror.metrics().getFirst().sum(name);
  }

  void awaitMetric(MetricName name, long value) {
    until(() -> metric(name) == value);
  }

  String info(String field) {
    try (RespConnection client = RespConnection.open(mirror.port())) {
      return client.call("INFO").lines().stream()
          .filter(line -> line.startsWith(field + ":"))
          .map(line -> line.substring(field.length() + 1))
          .findFirst()
          .orElse("");
    }
  }

  long files(String prefix) {
    return Stream.of(directory.toFile().list()).filter(name -> name.startsWith(prefix)).count();
  }

  CompletableFuture<Void> stop() {
    isStopped = true;
    return CompletableFuture.runAsync(mirror::close, Thread.ofVirtual()::start);
  }

  @Override
  public void close() {
    clients.forEach(RespConnection::close);
    if (!isStopped) {
      mirror.close();
    }
  }
}
