package io.pontoon.ops.kubernetes;

import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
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

  /** Where Kubernetes puts what a pod may show the API, when it may. */
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private static final Pattern NAME = Pattern.compile("(.+)-([0-9]{1,5})");
  private static final Duration PATIENCE = Duration.ofSeconds(5);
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
  private final Path account;
  private final URI api;
  private final Consumer<Duration> pause;

  /**
   * @param host the pod's host name, which is its own name
   * @param environment names the API's address
   * @throws StartupException when the name is no StatefulSet's
   */
  public static Pod of(String host, Map<String, String> environment) throws StartupException {
    return of(host, environment, ACCOUNT);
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
    String api = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "kubernetes.default.svc");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT_HTTPS", "443");
    return new Pod(
        name.group(1),
        Integer.parseInt(name.group(2)),
        account,
        URI.create("https://" + (api.contains(":") ? "[" + api + "]" : api) + ":" + port),
        time -> LockSupport.parkNanos(time.toNanos()));
  }

  Pod(String set, int ordinal, Path account, URI api, Consumer<Duration> pause) {
    this.pause = pause;
    this.set = set;
    this.ordinal = ordinal;
    this.account = account;
    this.api = api;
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
    if (!Files.isReadable(account.resolve("token"))) {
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
    if (!Files.isReadable(account.resolve("token"))) {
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

  /** The time limit covers the body too, which that of a request does not. */
  private HttpResponse<String> send()
      throws IOException, GeneralSecurityException, InterruptedException {
    HttpClient client = HttpClient.newBuilder().sslContext(trusting()).build();
    try {
      return client
          .sendAsync(request(), HttpResponse.BodyHandlers.ofString())
          .get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException(failed);
    } finally {
      client.shutdownNow();
    }
  }

  /** A proxy, or an API server that is still starting, answers 404 without naming the object. */
  private boolean saysSetIsGone(String body) {
    return new Load(LoadSettings.builder().build()).loadFromString(body) instanceof Map<?, ?> status
        && "NotFound".equals(status.get("reason"))
        && status.get("details") instanceof Map<?, ?> details
        && set.equals(details.get("name"));
  }

  private HttpRequest request() throws IOException {
    String namespace = Files.readString(account.resolve("namespace")).strip();
    String path = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + set;
    return HttpRequest.newBuilder(api.resolve(path))
        .header("Authorization", "Bearer " + Files.readString(account.resolve("token")).strip())
        .header("Accept", "application/json")
        .build();
  }

  /** The cluster's own authority and no other. */
  private SSLContext trusting() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(account.resolve("ca.crt"))) {
      int count = 0;
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        trusted.setCertificateEntry("ca" + count++, one);
      }
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context;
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
