package io.pontoon.tests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * A real Prometheus that scrapes a cluster's processes. It ends with the cluster, whatever happens.
 */
public final class Prometheus implements AutoCloseable {
  private static final String CONFIG =
      """
      global: {scrape_interval: %1$s, scrape_timeout: %1$s, evaluation_interval: %1$s}
      rule_files: [rules.yaml]
      scrape_configs:
      - job_name: any
        file_sd_configs: [{files: [targets.yaml]}]
      """;

  private final Path dir = Places.newDirectory("prometheus");
  private final int port = Places.freePort();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;

  /**
   * Started, with these rules. Skips the test where prometheus is not installed.
   *
   * @param interval between two scrapes, as Prometheus writes times
   */
  public Prometheus(TestCluster cluster, String rules, String interval) {
    String program = Places.tool("prometheus");
    write("prometheus.yaml", String.format(CONFIG, interval));
    write("rules.yaml", rules);
    scrape(cluster);
    List<String> command =
        List.of(
            program,
            "--config.file=" + dir.resolve("prometheus.yaml"),
            "--storage.tsdb.path=" + dir.resolve("data"),
            "--web.listen-address=127.0.0.1:" + port,
            "--query.lookback-delta=10s");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(cluster.environment());
    builder.redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile());
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Await.until(() -> "Prometheus is ready\n" + logs(), Await.PATIENCE, this::isReady);
  }

  /** Scrapes the cluster's current processes and these local ports, within seconds. */
  public void scrape(TestCluster cluster, int... morePorts) {
    String targets =
        IntStream.concat(
                cluster.members().stream().mapToInt(cluster::metricsPort), IntStream.of(morePorts))
            .mapToObj(metrics -> "'127.0.0.1:" + metrics + "'")
            .collect(Collectors.joining(", "));
    write("targets.yaml", "- targets: [" + targets + "]\n");
  }

  private void write(String name, String text) {
    Path fresh = dir.resolve(name + ".new");
    try {
      Files.writeString(fresh, text);
      Files.move(fresh, dir.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isReady() {
    try {
      return get("/-/ready").statusCode() == 200;
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  private HttpResponse<String> get(String path) {
    try {
      URI address = URI.create("http://127.0.0.1:" + port + path);
      return http.send(
          HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The values that an expression has now, by series; those that are no numbers left out. */
  public List<Double> query(String expression) {
    return series(expression).stream()
        .map(series -> Double.parseDouble(((List<?>) series.get("value")).get(1).toString()))
        .filter(value -> !value.isNaN())
        .toList();
  }

  /** Alerts that fire now, each as {@code name severity}. */
  public Set<String> firing() {
    return alerts("ALERTS{alertstate=\"firing\"}");
  }

  /** Alerts whose condition holds, whether for long enough or not. */
  public Set<String> pending() {
    return alerts("ALERTS");
  }

  /** Alerts that were in a state at any time since the start: {@code pending} or {@code firing}. */
  public Set<String> ever(String state) {
    return alerts("count_over_time(ALERTS{alertstate=\"" + state + "\"}[1h])");
  }

  private Set<String> alerts(String expression) {
    Set<String> names = new TreeSet<>();
    for (Map<?, ?> series : series(expression)) {
      Map<?, ?> labels = (Map<?, ?>) series.get("metric");
      names.add(labels.get("alertname") + " " + labels.get("severity"));
    }
    return names;
  }

  private List<Map<?, ?>> series(String expression) {
    return result("query", expression, "");
  }

  /** Each series of an expression from {@code back} ago to now, as Prometheus answers it. */
  public List<Map<?, ?>> range(String expression, Duration back) {
    long now = System.currentTimeMillis() / 1000;
    String span = "&start=" + (now - back.toSeconds()) + "&end=" + now + "&step=1";
    return result("query_range", expression, span);
  }

  /** JSON is YAML. */
  @SuppressWarnings("unchecked")
  private List<Map<?, ?>> result(String how, String expression, String span) {
    String query = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    HttpResponse<String> response = get("/api/v1/" + how + "?query=" + query + span);
    Map<?, ?> answer =
        (Map<?, ?>)
            new Load(LoadSettings.builder().setCodePointLimit(1 << 28).build())
                .loadFromString(response.body());
    if (!"success".equals(answer.get("status"))) {
      throw new AssertionError(expression + ": " + response.body());
    }
    return (List<Map<?, ?>>) ((Map<?, ?>) answer.get("data")).get("result");
  }

  public String logs() {
    return Processes.read(dir.resolve("log"));
  }

  @Override
  public void close() {
    http.close();
    try {
      process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    Places.delete(dir);
  }
}
