package io.pontoon.router.status;

import io.pontoon.common.acl.Denial;
import io.pontoon.common.command.CommandCost;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;
import io.pontoon.router.cluster.reply.Failure;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * One loop's counters of clients and commands; written by the loop's thread, read by any. A
 * command's metrics are created when it first comes. Times are in nanoseconds. The metrics have
 * those from a command's arrival to its reply, and INFO those of its execution.
 */
public final class CommandCounters {
  /** Label of unknown commands. */
  private static final String UNKNOWN = "unknown";

  /** Redis's default for its slow log. */
  private static final long SLOW_NANOS = 10_000_000;

  /** Scripts can make up errors; further kinds count as ERR, and so do longer words. */
  private static final int ERROR_KINDS_MAX = 128;

  private static final int ERROR_WORD_MAX = 32;

  private record Instruments(
      SingleWriterCounter calls,
      SingleWriterCounter failed,
      SingleWriterCounter rejected,
      SingleWriterCounter slow,
      long slowNanos,
      SingleWriterHistogram took,
      SingleWriterHistogram executions,
      LongAdder byScripts,
      LongAdder failedWithin) {}

  /** Commands and their bytes. */
  public record Traffic(long commands, long bytesIn, long bytesOut) {
    Traffic perSecondSince(Traffic before, double seconds) {
      return new Traffic(
          Math.round((commands - before.commands) / seconds),
          Math.round((bytesIn - before.bytesIn) / seconds),
          Math.round((bytesOut - before.bytesOut) / seconds));
    }
  }

  /** Errors that are the cluster's fault: the same command succeeds when the cluster is healthy. */
  private static final List<Failure.Kind> CLUSTER_FAILURES =
      List.of(
          Failure.Kind.BUSY,
          Failure.Kind.CLUSTERDOWN,
          Failure.Kind.INDETERMINATE,
          Failure.Kind.MISCONF,
          Failure.Kind.OOM,
          Failure.Kind.TRYAGAIN);

  private final Metrics metrics;
  private final CommandTable table;
  private final Instruments[] commands;
  private final SingleWriterCounter[] failures =
      new SingleWriterCounter[Failure.Kind.values().length];
  private volatile LongSupplier cachedScripts = () -> 0;
  private final SingleWriterCounter scriptsInGroup;
  private final SingleWriterCounter scriptsPlanned;
  private final SingleWriterCounter scriptsReplanned;
  private final SingleWriterCounter putBacks;
  private final SingleWriterCounter crossGroup;
  private final SingleWriterCounter accepted;
  private final SingleWriterCounter refused;
  private final SingleWriterCounter loginsFailed;
  private final Map<Denial.Reason, SingleWriterCounter> denied = new EnumMap<>(Denial.Reason.class);
  private final SingleWriterCounter protocolErrors;
  private final SingleWriterCounter bytesIn;
  private final SingleWriterCounter bytesOut;

  /** Written by the loop's thread only. */
  private volatile int blockedClients;

  /** The clients that are blocked in WAIT or WAITAOF. Only the loop's thread changes it. */
  private volatile int durableWaits;

  private volatile int pausedClients;

  private final Map<String, Long> errors = new ConcurrentHashMap<>();
  private final LongAdder evictedClients = new LongAdder();
  public final LongAdder socketReads = new LongAdder();
  public final LongAdder socketWrites = new LongAdder();

  /** Clients that were disconnected at the limit of their query buffer, and of their output. */
  public final LongAdder inputOverruns = new LongAdder();

  public final LongAdder outputOverruns = new LongAdder();

  /** The times that a connection's run was continued while it was in flight. */
  public final LongAdder continuations = new LongAdder();

  private volatile Traffic rate = new Traffic(0, 0, 0);
  private Traffic sampled;
  private long sampledAt;

  public CommandCounters(Metrics metrics, CommandTable table) {
    this.metrics = metrics;
    this.table = table;
    this.scriptsInGroup = metrics.counter(MetricName.SCRIPTS, "group");
    this.scriptsPlanned = metrics.counter(MetricName.SCRIPTS, "planned");
    this.scriptsReplanned = metrics.counter(MetricName.SCRIPTS, "replanned");
    this.commands = new Instruments[table.rows().getLast().id() + 1];
    this.putBacks = metrics.counter(MetricName.PUT_BACKS);
    this.crossGroup = metrics.counter(MetricName.CROSS_GROUP_COMMANDS);
    this.accepted = metrics.counter(MetricName.CLIENTS_ACCEPTED);
    this.refused = metrics.counter(MetricName.CLIENTS_REFUSED);
    this.loginsFailed = metrics.counter(MetricName.AUTH_FAILURES);
    for (Denial.Reason reason : Denial.Reason.values()) {
      denied.put(reason, metrics.counter(MetricName.ACL_DENIALS, reason.word()));
    }
    this.protocolErrors = metrics.counter(MetricName.PROTOCOL_ERRORS);
    this.bytesIn = metrics.counter(MetricName.CLIENT_BYTES_IN);
    this.bytesOut = metrics.counter(MetricName.CLIENT_BYTES_OUT);
    for (Failure.Kind kind : CLUSTER_FAILURES) {
      String label = kind.name().toLowerCase(Locale.ROOT);
      failures[kind.ordinal()] = metrics.counter(MetricName.COMMAND_FAILURES, label);
    }
  }

  /** Clients of this loop that wait for a key, replicas or the end of CLIENT PAUSE. Any thread. */
  public int blockedClients() {
    return blockedClients + pausedClients + durableWaits;
  }

  public void pausedClients(int count) {
    pausedClients = count;
  }

  public void addDurableWaits(int change) {
    int before = durableWaits;
    durableWaits = before + change;
  }

  public void blockedClients(int count) {
    blockedClients = count;
  }

  /** {@code id} 0: an unknown command. */
  public void count(int id, long took, boolean error) {
    Instruments command = of(id);
    command.calls.increment();
    command.took.record(took);
    if (took > command.slowNanos) {
      command.slow.increment();
    }
    if (error) {
      command.failed.increment();
    }
  }

  /** So many calls of a command were executed in this time together. */
  public void executed(int id, long calls, long nanos) {
    of(id).executions.record(calls, nanos);
  }

  /** Counts calls and errors within a script or a MULTI block, which have no reply of their own. */
  public void calledWithin(int id, long calls, long failed) {
    of(id).byScripts.add(calls);
    of(id).failedWithin.add(failed);
  }

  /** The reply to a command was this error. */
  public void countFailure(byte[] reply, int offset, int length) {
    String head =
        new String(
            reply, offset + 1, Math.min(length - 1, ERROR_WORD_MAX), StandardCharsets.ISO_8859_1);
    String word = head.substring(0, Math.max(0, head.indexOf(' ')));
    boolean own =
        errors.containsKey(word) || errors.size() < ERROR_KINDS_MAX && word.matches("[\\w-]+");
    errors.merge(own ? word : "ERR", 1L, Long::sum);
    Failure cause = Failure.ofReply(reply, offset).cause();
    SingleWriterCounter counter =
        failures[(cause.isBusy() ? Failure.Kind.BUSY : cause.kind()).ordinal()];
    if (counter != null && !cause.isKeyspaceLimit()) {
      counter.increment();
    }
  }

  /** A command was refused before it was executed; {@link #count} follows. */
  public void reject(int id) {
    of(id).rejected.increment();
  }

  private Instruments of(int id) {
    Instruments command = commands[id];
    return command != null ? command : first(id);
  }

  private Instruments first(int id) {
    CommandSpec row = table.byId(id);
    String name = row == null ? UNKNOWN : row.name();
    commands[id] =
        new Instruments(
            metrics.counter(MetricName.COMMANDS, name),
            metrics.counter(MetricName.COMMAND_ERRORS, name),
            metrics.counter(MetricName.COMMANDS_REJECTED, name),
            metrics.counter(MetricName.SLOW_COMMANDS, name),
            row != null && CommandCost.asksToWait(row) ? Long.MAX_VALUE : SLOW_NANOS,
            metrics.histogram(MetricName.COMMAND, name),
            new SingleWriterHistogram(),
            new LongAdder(),
            new LongAdder());
    return commands[id];
  }

  /** Sets who knows how many scripts the loop has compiled; asked by any thread. */
  public void cachedScripts(LongSupplier count) {
    cachedScripts = count;
  }

  public long cachedScripts() {
    return cachedScripts.getAsLong();
  }

  public void scriptSent() {
    scriptsInGroup.increment();
  }

  public void scriptPlanned(boolean again) {
    (again ? scriptsReplanned : scriptsPlanned).increment();
  }

  public SingleWriterCounter putBacks() {
    return putBacks;
  }

  public SingleWriterCounter crossGroup() {
    return crossGroup;
  }

  public SingleWriterCounter accepted() {
    return accepted;
  }

  public SingleWriterCounter loginsFailed() {
    return loginsFailed;
  }

  /** The failed logins of the whole router, including those at {@code /metrics}. Any thread. */
  long allLoginsFailed() {
    return metrics.sharedCounter(MetricName.AUTH_FAILURES, "").getCount();
  }

  public SingleWriterCounter denied(Denial.Reason reason) {
    return denied.get(reason);
  }

  public SingleWriterCounter refused() {
    return refused;
  }

  public SingleWriterCounter protocolErrors() {
    return protocolErrors;
  }

  public SingleWriterCounter bytesIn() {
    return bytesIn;
  }

  public SingleWriterCounter bytesOut() {
    return bytesOut;
  }

  /** Clients that were disconnected for {@code maxmemory-clients}. */
  public LongAdder evictedClients() {
    return evictedClients;
  }

  /** Errors by their first words. */
  Map<String, Long> errors() {
    return errors;
  }

  /** With the times of execution; empty for a command that has not come yet. */
  Optional<CommandStats> stats(int id) {
    Instruments command = commands[id];
    if (command == null) {
      return Optional.empty();
    }
    long[] buckets = new long[SingleWriterHistogram.BUCKETS];
    command.executions.addTo(buckets);
    return Optional.of(
        new CommandStats(
            command.calls.value(),
            command.failed.value() + command.failedWithin.sum(),
            command.rejected.value(),
            command.byScripts.sum(),
            command.executions.sum(),
            buckets));
  }

  /** All commands together. The times are those of replies, without blocking commands. */
  public CommandStats total() {
    long[] buckets = new long[SingleWriterHistogram.BUCKETS];
    long calls = 0;
    long failed = 0;
    long rejected = 0;
    long nanos = 0;
    for (Instruments command : commands) {
      if (command != null) {
        calls += command.calls.value();
        failed += command.failed.value();
        rejected += command.rejected.value();
        if (command.slowNanos != Long.MAX_VALUE) {
          nanos += command.took.sum();
          command.took.addTo(buckets);
        }
      }
    }
    return new CommandStats(calls, failed, rejected, nanos, buckets);
  }

  public long allCalls() {
    long all = 0;
    for (Instruments command : commands) {
      all += command == null ? 0 : command.calls.value();
    }
    return all;
  }

  /** In a second, as of the last one. */
  public Traffic rate() {
    return rate;
  }

  /** For the loop's timer; {@code now}: monotonic. */
  public void sample(long now) {
    double seconds = (now - sampledAt) / 1e9;
    if (sampled == null || seconds >= 1) {
      Traffic all = new Traffic(allCalls(), bytesIn.value(), bytesOut.value());
      rate = sampled == null ? rate : all.perSecondSince(sampled, seconds);
      sampled = all;
      sampledAt = now;
    }
  }
}
