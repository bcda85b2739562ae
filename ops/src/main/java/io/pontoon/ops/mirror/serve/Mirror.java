package io.pontoon.ops.mirror.serve;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.process.Components;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running mirror: the replay of a state, its backlog, and the port that serves followers. */
@NullMarked
public final class Mirror implements Components.Part {
  private static final Logger log = LoggerFactory.getLogger(Mirror.class);
  private static final int PROGRESS_TICKS = 5;

  /** How long followers may read the committed batches after a signal, and after a failure. */
  private static final int STOP_SECONDS = 3;

  private static final int FAILURE_SECONDS = 60;

  /** Creates the state, on the replay thread. It is called again after a store's failure. */
  @FunctionalInterface
  public interface StateSource {
    MirrorState open(Path tempDirectory, Consumer<String> progress) throws IOException;
  }

  /**
   * How a mirror serves.
   *
   * @param password null if none is needed
   * @param tls null for plain connections
   */
  public record Options(
      MirrorConfig config,
      RdbTarget server,
      long memoryLimit,
      @Nullable String password,
      @Nullable TlsLayer tls) {
    @Override
    public String toString() {
      return "(redacted)";
    }
  }

  private final DataDirectory directory;
  private final EventLoopGroup loops = Transport.eventLoops(1, "mirror");
  private final MirrorStatus status;
  private final ReplayThread replay;
  private final Followers followers;
  private final Port port;
  private final Channel listener;
  private final int portNumber;
  private final MetricsServer.Readers readers;
  private volatile boolean hasFailed;
  private int ticks;

  /**
   * Listens at once, and loads the state in the background.
   *
   * @param onFailure is told, on the replay thread, why the mirror cannot continue. The mirror must
   *     then be closed
   */
  public static Mirror start(Options options, StateSource source, Consumer<Throwable> onFailure)
      throws StartupException {
    InetSocketAddress address = address(options);
    DataDirectory directory = DataDirectory.lock(options.config.get(MirrorConfig.DATA_DIR));
    Mirror mirror = new Mirror(options, address, directory, source, onFailure);
    var _ = mirror.loops.scheduleWithFixedDelay(mirror::tick, 1, 1, TimeUnit.SECONDS);
    return mirror;
  }

  private static InetSocketAddress address(Options options) throws StartupException {
    String bind = options.config.get(MirrorConfig.BIND);
    InetSocketAddress address = new InetSocketAddress(bind, options.config.get(MirrorConfig.PORT));
    if (address.isUnresolved()) {
      throw StartupException.configuration("mirror.bind: there is no host '" + bind + "'");
    } else if (options.password == null && !address.getAddress().isLoopbackAddress()) {
      throw StartupException.configuration(
          "mirror.bind: whoever reaches "
              + bind
              + " could read all data; give a password with --password-file or "
              + MirrorConfig.REQUIREPASS.environment());
    }
    return address;
  }

  /** Starts a mirror whose caller calls {@link #tick}. */
  Mirror(
      Options options,
      InetSocketAddress address,
      DataDirectory directory,
      StateSource source,
      Consumer<Throwable> onFailure)
      throws StartupException {
    MirrorConfig config = options.config;
    Clock clock = Clock.system();
    Metrics metrics =
        new Metrics(MetricName.Of.MIRROR, () -> Integer.toString(port()))
            .ofCluster(config.get(MirrorConfig.CLUSTER_NAME));
    Password password = options.password == null ? null : new Password(options.password, clock);
    boolean guardsMetrics = config.get(MirrorConfig.METRICS_AUTH) == Switch.ON;
    this.directory = directory;
    readers = password != null && guardsMetrics ? password : MetricsServer.Readers.ANYBODY;
    status = new MirrorStatus(metrics, clock, options.memoryLimit);
    replay = new ReplayThread(status, clock);
    DumpWriter dumps = new DumpWriter(directory, options.server);
    followers = new Followers(loops.next(), status, replay, dumps, options.server);
    port =
        new Port(
            new Commands(
                followers, status, options.server, new MirrorSubcommands(replay, dumps), password),
            options.tls);
    try {
      listener = port.listen(followers.loop(), address);
    } catch (StartupException refused) {
      release();
      throw refused;
    }
    portNumber = ((InetSocketAddress) listener.localAddress()).getPort();
    replay.start(
        () -> source.open(directory.temp(), status::progress),
        new BacklogWriter(
            directory, followers, replay, status, config.get(MirrorConfig.BACKLOG_MAX)),
        failure -> fail(failure, onFailure));
  }

  private void fail(Throwable failure, Consumer<Throwable> onFailure) {
    hasFailed = true;
    log.error(
        "the mirror stops, and its followers keep their last cut: {}",
        Connection.describe(failure),
        failure instanceof IOException ? null : failure);
    onFailure.accept(failure);
  }

  /** Runs on the event loop once a second. */
  void tick() {
    followers.tick();
    port.tick();
    if (++ticks % PROGRESS_TICKS == 0 && !status.state.ready()) {
      log.info("{}", status.unready());
    }
  }

  Followers followers() {
    return followers;
  }

  @Override
  public int port() {
    return portNumber;
  }

  @Override
  public List<Metrics> metrics() {
    return List.of(status.metrics);
  }

  @Override
  public @Nullable String unready() {
    return status.unready();
  }

  @Override
  public ClusterSettings settings() {
    return ClusterSettings.DEFAULTS;
  }

  @Override
  public MetricsServer.Readers readers() {
    return readers;
  }

  /** Stops the replay, and lets the followers read what is committed. */
  @Override
  public void close() {
    replay.stop();
    status.isStopping = true;
    listener.close().awaitUninterruptibly();
    followers
        .onLoop(followers::finish)
        .awaitUninterruptibly(hasFailed ? FAILURE_SECONDS : STOP_SECONDS, TimeUnit.SECONDS);
    release();
  }

  private void release() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    directory.close();
  }
}
