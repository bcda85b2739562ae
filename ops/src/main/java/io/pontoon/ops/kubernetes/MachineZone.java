package io.pontoon.ops.kubernetes;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads the zone of a pod's machine from the Kubernetes API. Only Kubernetes 1.35 and later copy
 * that label to pods.
 */
@NullMarked
public final class MachineZone {
  private static final Logger log = LoggerFactory.getLogger(MachineZone.class);

  /** The chart puts the machine's name in this variable if the pod may read its Node object. */
  static final String MACHINE = "KUBERNETES_ZONE_OF_NODE";

  private static final String LABEL = "topology.kubernetes.io/zone";
  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
  private static final int TRIES = 5;

  private final ApiServer api;
  private final Consumer<Duration> pause;

  MachineZone(ApiServer api, Consumer<Duration> pause) {
    this.api = api;
    this.pause = pause;
  }

  /**
   * Returns the environment with the machine's zone in {@code variable}, unless that has a value.
   * An API that does not answer leaves it empty, because a database must be able to start without
   * the control plane.
   */
  public static Map<String, String> addTo(Map<String, String> environment, String variable) {
    if (!environment.containsKey(MACHINE)) {
      return environment;
    }
    ApiServer api = new ApiServer(ApiServer.ACCOUNT, ApiServer.address(environment));
    return new MachineZone(api, time -> LockSupport.parkNanos(time.toNanos()))
        .add(environment, variable);
  }

  Map<String, String> add(Map<String, String> environment, String variable) {
    if (!environment.getOrDefault(variable, "").isEmpty()) {
      return environment;
    }
    Map<String, String> completed = new HashMap<>(environment);
    completed.put(variable, zoneOf(environment.getOrDefault(MACHINE, "")));
    return completed;
  }

  /** A refusal is retried too, because a new role binding takes a moment to apply. */
  private String zoneOf(String machine) {
    for (int tries = 1; ; tries++) {
      try {
        return read(machine);
      } catch (IOException | GeneralSecurityException | YamlEngineException failed) {
        if (tries == TRIES) {
          log.warn(
              "cannot read the zone of machine {} from the Kubernetes API: {}; restart this pod"
                  + " when its service account can get nodes",
              machine,
              failed.toString());
          return "";
        }
        pause.accept(FIRST_PAUSE.multipliedBy(1L << (tries - 1)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return "";
      }
    }
  }

  private String read(String machine)
      throws IOException, GeneralSecurityException, InterruptedException {
    HttpResponse<String> response = api.get("/api/v1/nodes/" + machine);
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException("status " + response.statusCode());
    }
    if (new Load(LoadSettings.builder().build()).loadFromString(response.body())
            instanceof Map<?, ?> node
        && node.get("metadata") instanceof Map<?, ?> metadata
        && metadata.get("labels") instanceof Map<?, ?> labels
        && labels.get(LABEL) instanceof String zone) {
      return zone;
    }
    log.warn("machine {} has no label {}, so this pod has no zone", machine, LABEL);
    return "";
  }
}
