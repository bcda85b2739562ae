package io.pontoon.ops.kubernetes;

import io.pontoon.common.config.HostPort;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.NullMarked;

/** Reads objects from the Kubernetes API with the pod's service account. Any thread may use it. */
@NullMarked
final class ApiServer {
  /** The directory in which Kubernetes mounts the service account's token. */
  static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Path account;
  private final URI address;

  ApiServer(Path account, URI address) {
    this.account = account;
    this.address = address;
  }

  static URI address(Map<String, String> environment) {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "kubernetes.default.svc");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT_HTTPS", "443");
    return URI.create("https://" + HostPort.text(host, Integer.parseInt(port)));
  }

  boolean hasToken() {
    return Files.isReadable(account.resolve("token"));
  }

  String namespace() throws IOException {
    return Files.readString(account.resolve("namespace")).strip();
  }

  /** The time limit covers the body too, which that of a request does not. */
  HttpResponse<String> get(String path)
      throws IOException, GeneralSecurityException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address.resolve(path))
            .header("Authorization", "Bearer " + Files.readString(account.resolve("token")).strip())
            .header("Accept", "application/json")
            .build();
    HttpClient client = HttpClient.newBuilder().sslContext(trusting()).build();
    try {
      return client
          .sendAsync(request, HttpResponse.BodyHandlers.ofString())
          .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      throw new IOException(failed);
    } finally {
      client.shutdownNow();
    }
  }

  /** The client trusts only the cluster's certificate authority. */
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
}
