package io.pontoon.ops.kubernetes;

import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * One pod of a StatefulSet, and the API that tells how many there shall be. Needs the right to get
 * that one object; without it, it knows only its own number. Any thread.
 */
public final class Pod {
  private static final Logger log = LoggerFactory.getLogger(Pod.class);

  private static final Pattern NAME = Pattern.compile("(.+)-([0-9]{1,5})");
  private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

  /**
   * A node that is not told takes its being scaled away for an ordinary stop, and stays a member.
   */
  private static final int TRIES = 6;

  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int OK = 200;

  private final String set;
  private final int ordinal;
  private final ApiServer api;
  private final Consumer<Duration> pause;

  /**
   * @param host the pod's host name, which is its own name
   * @param environment names the API's address
   * @throws StartupException when the name is no StatefulSet's
   */
  public static Pod of(String host, Map<String, String> environment) throws StartupException {
    return of(host, environment, ApiServer.ACCOUNT);
  }

  static Pod of(String host, Map<String, String> environment, Path account)
      throws StartupException {
    Matcher name = NAME.matcher(host);
    if (!name.matches()) {
      throw StartupException.configuration(
          "--stateful-set: the host name '"
              + host
              + "' is not that of a StatefulSet's pod, which ends with a number");
    }
    return new Pod(
        name.group(1),
        Integer.parseInt(name.group(2)),
        account,
        ApiServer.address(environment),
        time -> LockSupport.parkNanos(time.toNanos()));
  }

  Pod(String set, int ordinal, Path account, URI api, Consumer<Duration> pause) {
    this.pause = pause;
    this.set = set;
    this.ordinal = ordinal;
    this.api = new ApiServer(account, api);
  }

  /** Its number within the set, from 0. */
  public int ordinal() {
    return ordinal;
  }

  /**
   * How many pods the set shall have; 0 when it is gone or on its way out. Empty when the API does
   * not tell.
   */
  public OptionalInt wanted() {
    if (!api.hasToken()) {
      return OptionalInt.empty();
    }
    for (int tries = 1; ; tries++) {
      try {
        return ask();
      } catch (IOException | GeneralSecurityException | YamlEngineException failed) {
        log.warn("cannot read the StatefulSet from the Kubernetes API: {}", failed.toString());
        if (tries == TRIES) {
          return OptionalInt.empty();
        }
        pause.accept(FIRST_PAUSE.multipliedBy(1L << (tries - 1)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return OptionalInt.empty();
      }
    }
  }

  /**
   * Whether a rolling update has replaced this pod and waits for it, while no pod of the old
   * revision is ready. False if the API does not tell.
   *
   * @param counted whether this pod reports itself as ready
   */
  public boolean blocksRepair(boolean counted) {
    if (!api.hasToken()) {
      return false;
    }
    try {
      HttpResponse<String> response = send();
      return response.statusCode() == OK && blocksRepair(response.body(), counted);
    } catch (IOException | GeneralSecurityException | YamlEngineException failed) {
      log.debug("cannot read the StatefulSet from the Kubernetes API: {}", failed.toString());
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Pods are replaced from the highest ordinal down, each when those before it are ready. */
  private boolean blocksRepair(String statefulSet, boolean counted) {
    if (new Load(LoadSettings.builder().build()).loadFromString(statefulSet)
            instanceof Map<?, ?> object
        && object.get("status") instanceof Map<?, ?> status) {
      int updated = count(status, "updatedReplicas");
      int outdated = count(status, "replicas") - updated;
      int othersReady = count(status, "readyReplicas") - (counted ? 1 : 0);
      return outdated > 0 && ordinal >= outdated && othersReady < updated;
    }
    return false;
  }

  /** The API omits a count of zero. */
  private static int count(Map<?, ?> status, String name) {
    return status.get(name) instanceof Integer count ? count : 0;
  }

  /**
   * Zero lets a node stop without waiting for a majority, so only the API's explicit statement
   * gives zero. An error never does.
   *
   * @throws IOException when another try may succeed
   */
  private OptionalInt ask() throws IOException, GeneralSecurityException, InterruptedException {
    HttpResponse<String> response = send();
    int status = response.statusCode();
    if (status == OK) {
      return OptionalInt.of(replicas(response.body()));
    }
    if (status == NOT_FOUND && saysSetIsGone(response.body())) {
      return OptionalInt.of(0);
    }
    if (status == UNAUTHORIZED || status == FORBIDDEN) {
      // Usual during an uninstall, which deletes the role, but also while an API server restarts.
      log.warn("the Kubernetes API answers {} to {}", status, response.uri());
      return OptionalInt.empty();
    }
    throw new IOException("status " + status);
  }

  private HttpResponse<String> send()
      throws IOException, GeneralSecurityException, InterruptedException {
    return api.get("/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + set);
  }

  /** A proxy, or an API server that is still starting, answers 404 without naming the object. */
  private boolean saysSetIsGone(String body) {
    return new Load(LoadSettings.builder().build()).loadFromString(body) instanceof Map<?, ?> status
        && "NotFound".equals(status.get("reason"))
        && status.get("details") instanceof Map<?, ?> details
        && set.equals(details.get("name"));
  }

  /** JSON is YAML. */
  static int replicas(String statefulSet) {
    Object all = new Load(LoadSettings.builder().build()).loadFromString(statefulSet);
    if (all instanceof Map<?, ?> object
        && object.get("metadata") instanceof Map<?, ?> metadata
        && object.get("spec") instanceof Map<?, ?> spec) {
      if (metadata.get("deletionTimestamp") != null) {
        return 0;
      }
      if (!spec.containsKey("replicas")) {
        return 1;
      }
      if (spec.get("replicas") instanceof Integer count && count >= 0) {
        return count;
      }
    }
    throw new YamlEngineException("no StatefulSet");
  }
}
