package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The workload {@code zones}, whose client is {@code tests/apps/bench/zones.mjs}. */
@NullMarked
final class Zones {
  static final Workload WORKLOAD =
      new Workload(
          "zones",
          "rows= from=other shards=1 leaders=auto before= rounds=3 seconds=2 warm-up=90 delay=2"
              + " sync=2 redis=redis-server chart=",
          """
          the seven applications in three zones, against a Redis with two durable replicas
          Needs root, gcc, iproute2, and npm install in tests/apps. Zones are --delay ms of round trip
          apart, and each sync takes --sync ms; both are simulated. Redis syncs every write, and does
          not wait for its replicas, except in the row waitaof. Its primary and Pontoon's leaders are in
          the first zone, unless --leaders is "spread". The application and the router are in that zone
          if --from is "leader", and in the second if it is "other"; "other,leader" measures both.
          --before names another built checkout to measure too. Each ratio is the median of --rounds
          alternating rounds. --chart names an SVG file for the ratios from the first place of --from.
          """,
          Zones::measure);

  /** The application's zone for each value of {@code --from}. */
  private static final Map<String, Integer> PLACES = Map.of("leader", 1, "other", 2);

  private Zones() {}

  private static void measure(Run run) throws Exception {
    Path apps = Path.of(run.launcher, "../../tests/apps").normalize();
    List<String> places = List.of(run.text("from").split(",", -1));
    if (!Files.exists(apps.resolve("node_modules/bullmq"))) {
      run.fail("BullMQ is missing: run npm install --no-package-lock in " + apps);
    } else if (!PLACES.keySet().containsAll(places)) {
      run.fail("--from must be leader, other, or both with a comma");
    } else if (ZoneServers.areAvailable(run)) {
      try (ZoneServers zones = new ZoneServers(run)) {
        start(run, zones);
        List<String> once =
            List.of("--warm-up=" + run.text("warm-up"), "--chart=" + run.text("chart"));
        for (String place : places) {
          zones.arrange(zones.millis("delay"), Objects.requireNonNull(PLACES.get(place)));
          run.print(
              "\nFrom " + (place.equals("leader") ? "the first zone:" : "another zone:") + "\n");
          compare(run, zones, apps.resolve("bench/zones.mjs"), once);
          once = List.of("--warm-up=0");
        }
      }
    }
  }

  private static void start(Run run, ZoneServers zones) throws Exception {
    zones.arrange(zones.millis("delay"), 1);
    zones.startCluster("Pontoon", run.launcher, ZoneServers.ROUTER_PORT);
    if (!run.text("before").isEmpty()) {
      String launcher = Path.of(run.text("before"), "ops", "pontoon").toString();
      zones.startCluster("before", launcher, ZoneServers.ROUTER_PORT + 100);
    }
    zones.startRedis();
  }

  private static void compare(Run run, ZoneServers zones, Path client, List<String> options)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("node", client.toString()));
    command.addAll(options);
    for (String option : List.of("rows", "rounds", "seconds")) {
      command.add("--" + option + "=" + run.text(option));
    }
    command.addAll(zones.servers);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    Process process = zones.hosts.on(ZoneServers.APPLICATION, builder::start);
    process.inputReader(StandardCharsets.UTF_8).lines().forEach(run::print);
    if (process.waitFor() != 0) {
      run.fail("the client has reported errors");
    }
    zones.hosts.requireAlive();
  }
}
