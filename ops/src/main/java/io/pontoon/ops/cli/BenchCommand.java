package io.pontoon.ops.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.load.Benchmark;
import io.pontoon.ops.load.Workload;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pontoon bench}. Its flags may also be written with one dash. */
@NullMarked
@Command(
    name = "bench",
    description = {
      "Measure throughput and latency of a server.",
      "It writes its own keys first, and deletes them at the end."
    },
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    showDefaultValues = true,
    sortOptions = false)
final class BenchCommand implements Callable<Integer> {
  @Option(
      names = {"--server", "-server"},
      paramLabel = "SERVER",
      description = AccessOptions.SERVER)
  private String server = ServerUrl.DEFAULT;

  @Option(
      names = {"--operations", "-operations"},
      paramLabel = "LIST",
      description = "What to measure, one after the other.")
  private String operations = "set,get,scan";

  @Option(
      names = {"--concurrency", "-concurrency"},
      paramLabel = "N",
      description = "Connections, each with one request in flight.")
  private int concurrency = 10;

  @Option(
      names = {"--duration", "-duration"},
      paramLabel = "TIME",
      description = "How long each operation runs.")
  private String duration = "30s";

  @Option(names = "--keys", paramLabel = "N", description = "The number of keys.")
  private int keys = 10_000;

  @Option(
      names = {"--key-prefix", "-key-prefix"},
      paramLabel = "TEXT",
      showDefaultValue = Visibility.NEVER,
      description = "The prefix of each key (default: bench: and a random word).")
  private String keyPrefix = "bench:" + UUID.randomUUID().toString().substring(0, 8) + ":";

  @Option(
      names = {"--value-size", "-value-size"},
      paramLabel = "SIZE",
      description = "The size of each value.")
  private String valueSize = "100";

  @Option(
      names = {"--scan-prefix", "-scan-prefix"},
      paramLabel = "TEXT",
      showDefaultValue = Visibility.NEVER,
      description = "What scans match (default: the key prefix).")
  private String scanPrefix = "";

  @Option(
      names = {"--scan-limit", "-scan-limit"},
      paramLabel = "N",
      description = "The COUNT of each SCAN.")
  private int scanLimit = 100;

  @Option(
      names = {"--report-interval", "-report-interval"},
      paramLabel = "TIME",
      description = "The time between progress lines, on standard error.")
  private String interval = "5s";

  @Option(names = "--timeout", paramLabel = "TIME", description = "The timeout for one reply.")
  private String timeout = "10s";

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Mixin private AccessOptions access = new AccessOptions();

  private final PrintWriter out;
  private final PrintWriter progress;

  BenchCommand(PrintWriter out, PrintWriter progress) {
    this.out = out;
    this.progress = progress;
  }

  @Override
  public Integer call() throws StartupException, InterruptedException {
    List<Workload.Operation> wanted = operations();
    int millis = FlagValues.millis("--duration", duration);
    int intervalMillis = FlagValues.millis("--report-interval", interval);
    Benchmark benchmark = new Benchmark(workload(), Clock.system());
    List<Benchmark.Result> results = new ArrayList<>();
    try {
      if (benchmark.existingKeys() > 0) {
        throw new StartupException(
            "keys such as " + keyPrefix + "0 exist and would be lost; choose another --key-prefix");
      }
      try {
        progress.println("writing " + keys + " keys with the prefix " + keyPrefix);
        benchmark.load();
        for (Workload.Operation operation : wanted) {
          results.add(benchmark.run(operation, millis, intervalMillis, progress::println));
        }
      } finally {
        report(results);
        benchmark.deleteKeys();
      }
    } catch (ServerException e) {
      throw new StartupException(e.withRemedy(), e);
    }
    for (Benchmark.Result result : results) {
      if (result.errors() > 0) {
        throw new StartupException(
            result.operation() + " had errors; the first: " + result.firstError());
      }
    }
    return 0;
  }

  private List<Workload.Operation> operations() throws StartupException {
    List<Workload.Operation> wanted = new ArrayList<>();
    for (String name : operations.split(",", -1)) {
      try {
        wanted.add(Workload.Operation.valueOf(name.strip().toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException e) {
        throw StartupException.configuration(
            "--operations: '" + name + "' is not one of set, get, scan", e);
      }
    }
    return wanted;
  }

  private Workload workload() throws StartupException {
    CountRange.check("--concurrency", concurrency, 1, 2_000);
    CountRange.check("--keys", keys, 1, 100_000_000);
    CountRange.check("--scan-limit", scanLimit, 1, 1_000_000);
    return new Workload(
        access.endpoint("--server", server),
        FlagValues.millis("--timeout", timeout),
        concurrency,
        keyPrefix,
        keys,
        FlagValues.bytes("--value-size", valueSize, "15mb"),
        scanPrefix.isEmpty() ? keyPrefix : scanPrefix,
        scanLimit);
  }

  private void report(List<Benchmark.Result> results) {
    if (results.isEmpty()) {
      return;
    }
    if (json) {
      JsonArray all = new JsonArray();
      for (Benchmark.Result result : results) {
        JsonObject row = new JsonObject();
        row.addProperty("operation", result.operation().name());
        columns(result).forEach(row::addProperty);
        all.add(row);
      }
      out.println(all);
      return;
    }
    out.print("operation");
    columns(results.getFirst()).keySet().forEach(name -> out.printf("%11s", name));
    for (Benchmark.Result result : results) {
      out.printf("%n%-9s", result.operation());
      for (Number number : columns(result).values()) {
        if (number instanceof Double millis) {
          out.printf(Locale.ROOT, "%11.3f", millis);
        } else {
          out.printf("%11s", number);
        }
      }
    }
    out.println();
  }

  private static Map<String, Number> columns(Benchmark.Result result) {
    Histogram latencies = result.latencies();
    Map<String, Number> columns = new LinkedHashMap<>();
    columns.put("requests", latencies.getTotalCount());
    columns.put("per_second", Math.round(result.perSecond()));
    columns.put("avg_ms", latencies.getMean() / 1e6);
    columns.put("min_ms", latencies.getMinValue() / 1e6);
    for (int percent : new int[] {50, 95, 99}) {
      columns.put("p" + percent + "_ms", latencies.getValueAtPercentile(percent) / 1e6);
    }
    columns.put("max_ms", latencies.getMaxValue() / 1e6);
    columns.put("errors", result.errors());
    return columns;
  }
}
