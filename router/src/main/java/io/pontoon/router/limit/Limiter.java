package io.pontoon.router.limit;

import io.pontoon.common.config.LimitConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.metrics.Metrics;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The limits of one router, or of one node's client ports: what its loops share. Any thread. */
public final class Limiter {
  private final Accounts accounts;
  private final long queueDelayNanos;
  private final Metrics metrics;
  private final Supplier<BooleanSupplier> warmth;

  /** Null when pipelines are not held to a share. */
  private final FairShare fairShare;

  /** {@code now}: monotonic nanoseconds. */
  public Limiter(RouterConfig config, Metrics metrics, long now) {
    this(config, metrics, now, () -> () -> true);
  }

  /** {@code warmth} gives each loop its own test of whether the process is warm. */
  public Limiter(RouterConfig config, Metrics metrics, long now, Supplier<BooleanSupplier> warmth) {
    this.warmth = warmth;
    this.accounts = new Accounts(config);
    this.queueDelayNanos = TimeUnit.MILLISECONDS.toNanos(config.get(LimitConfig.QUEUE_DELAY));
    this.metrics = metrics;
    this.fairShare =
        config.get(LimitConfig.FAIR_PIPELINES) == Switch.ON ? new FairShare(now) : null;
  }

  /** The part of one more loop. */
  public ForLoop forLoop(long now) {
    return new ForLoop(now);
  }

  /** One loop's part. Used on that loop's thread only. */
  public final class ForLoop {
    private final LimitMeters meters = new LimitMeters(metrics);
    private final LoadShedder shedder;
    private final BooleanSupplier isWarm = warmth.get();

    private ForLoop(long now) {
      shedder = new LoadShedder(queueDelayNanos, meters, now);
    }

    /** Whether the JIT compilers have been busy ever since the first overload. */
    public boolean isCold() {
      return !isWarm.getAsBoolean();
    }

    /** Whether anybody may have a quota; if not, no {@link ClientQuota} need be asked. */
    public boolean hasQuotas() {
      return accounts.areLimited();
    }

    /** For a new connection; {@code address} is null when it has none. */
    public ClientQuota newQuota(InetAddress address) {
      return new ClientQuota(accounts, meters, address);
    }

    /** For a new connection. */
    public ClientShare newShare() {
      return new ClientShare(fairShare, meters);
    }

    public LoadShedder shedder() {
      return shedder;
    }
  }
}
