package io.pontoon.router.command;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Snapshot;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import io.pontoon.common.metrics.SingleWriterHistogram;

/**
 * One loop's counters of clients and commands; written by the loop's thread, read by any. A
 * command's metrics are created when it first comes. Times are in nanoseconds, from the command's
 * arrival to its reply.
 */
public final class CommandCounters {
  /** Label of unknown commands. */
  private static final String UNKNOWN = "unknown";

  /** Redis's default for its slow log. */
  private static final long SLOW_NANOS = 10_000_000;

  private record Instruments(
      SingleWriterCounter calls,
      SingleWriterCounter failed,
      SingleWriterCounter rejected,
      SingleWriterCounter slow,
      long slowNanos,
      SingleWriterHistogram took) {}

  private final Metrics metrics;
  private final CommandTable table;
  private final Instruments[] commands;
  private final SingleWriterCounter[] failures =
      new SingleWriterCounter[ClusterFailure.values().length];
  private final SingleWriterCounter scriptsInGroup;
  private final SingleWriterCounter scriptsPlanned;
  private final SingleWriterCounter scriptsReplanned;
  private final SingleWriterCounter accepted;
  private final SingleWriterCounter refused;
  private final SingleWriterCounter protocolErrors;
  private final SingleWriterCounter bytesIn;
  private final SingleWriterCounter bytesOut;

  /** Written by the loop's thread only. */
  private volatile int blockedClients;

  public CommandCounters(Metrics metrics, CommandTable table) {
    this.metrics = metrics;
    this.table = table;
    this.scriptsInGroup = metrics.counter(MetricName.SCRIPTS, "group");
    this.scriptsPlanned = metrics.counter(MetricName.SCRIPTS, "planned");
    this.scriptsReplanned = metrics.counter(MetricName.SCRIPTS, "replanned");
    this.commands = new Instruments[table.rows().getLast().id() + 1];
    this.accepted = metrics.counter(MetricName.CLIENTS_ACCEPTED);
    this.refused = metrics.counter(MetricName.CLIENTS_REFUSED);
    this.protocolErrors = metrics.counter(MetricName.PROTOCOL_ERRORS);
    this.bytesIn = metrics.counter(MetricName.CLIENT_BYTES_IN);
    this.bytesOut = metrics.counter(MetricName.CLIENT_BYTES_OUT);
    for (ClusterFailure failure : ClusterFailure.values()) {
      failures[failure.ordinal()] = metrics.counter(MetricName.COMMAND_FAILURES, failure.word());
    }
  }

  /** Clients of this loop that wait for a key. Any thread. */
  public int blockedClients() {
    return blockedClients;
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

  /** The reply to a command was this error; counts it when it is the cluster's fault. */
  public void countFailure(byte[] reply, int offset, int length) {
    ClusterFailure failure = ClusterFailure.of(reply, offset, length);
    if (failure != null) {
      failures[failure.ordinal()].increment();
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
            row != null && row.has(CommandSpec.Flag.BLOCKING) ? Long.MAX_VALUE : SLOW_NANOS,
            metrics.histogram(MetricName.COMMAND, name));
    return commands[id];
  }

  public void scriptSent() {
    scriptsInGroup.increment();
  }

  public void scriptPlanned(boolean again) {
    (again ? scriptsReplanned : scriptsPlanned).increment();
  }

  public SingleWriterCounter accepted() {
    return accepted;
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

  public int ids() {
    return commands.length;
  }

  public long calls(int id) {
    return commands[id] == null ? 0 : commands[id].calls.value();
  }

  public long failed(int id) {
    return commands[id] == null ? 0 : commands[id].failed.value();
  }

  public long rejected(int id) {
    return commands[id] == null ? 0 : commands[id].rejected.value();
  }

  public long nanos(int id) {
    return commands[id] == null ? 0 : commands[id].took.sum();
  }

  /**
   * Quantiles of a command's duration over all loops, in microseconds; null when it was never
   * called.
   */
  double[] tookMicros(int id, double[] quantiles) {
    CommandSpec row = table.byId(id);
    Histogram took =
        metrics
            .registry()
            .getHistograms()
            .get(MetricName.COMMAND.text() + "." + (row == null ? UNKNOWN : row.name()));
    if (took == null || took.getCount() == 0) {
      return null;
    }
    Snapshot snapshot = took.getSnapshot();
    double[] micros = new double[quantiles.length];
    for (int i = 0; i < quantiles.length; i++) {
      micros[i] = snapshot.getValue(quantiles[i]) / 1000;
    }
    return micros;
  }

  public long allCalls() {
    long all = 0;
    for (int id = 0; id < commands.length; id++) {
      all += calls(id);
    }
    return all;
  }
}
