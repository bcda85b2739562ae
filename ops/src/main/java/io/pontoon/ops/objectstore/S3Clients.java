package io.pontoon.ops.objectstore;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.PathStyle;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;

/**
 * Builds the SDK's clients from the settings. The region and the defaults mode are always set,
 * because the SDK would ask the instance metadata service for either.
 */
@NullMarked
final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The timeout of one request attempt. It ends an upload that the store has stopped reading,
   * because a socket has no write timeout.
   */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

  private static final int ATTEMPTS = 3;

  static {
    // Silence the SDK: its debug output contains session tokens, and its failures reach the user as
    // exceptions anyway.
    if (LoggerFactory.getLogger("software.amazon") instanceof Logger sdk) {
      sdk.setLevel(Level.OFF);
    }
    // The JDK keeps five idle connections, so most parallel downloads would open a new one.
    System.getProperties()
        .putIfAbsent("http.maxConnections", Integer.toString(ReadAhead.REQUESTS_MAX));
  }

  private final ArchiveConfig config;
  private final Map<String, String> environment;
  private final Region region;
  private final @Nullable URI endpoint;

  S3Clients(ArchiveConfig config, Map<String, String> environment) throws StartupException {
    this.config = config;
    this.environment = environment;
    String name = first(ArchiveConfig.REGION, "AWS_REGION", "AWS_DEFAULT_REGION");
    region = name.isEmpty() ? Region.US_EAST_1 : Region.of(name);
    endpoint = uri(first(ArchiveConfig.ENDPOINT, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"));
  }

  /** The store's address, for messages. */
  String address() {
    return endpoint == null ? "Amazon S3 in " + region : endpoint.toString();
  }

  S3Client s3() throws StartupException {
    UrlConnectionHttpClient.Builder http = trustingHttp();
    URI stsEndpoint = stsEndpoint();
    UrlConnectionHttpClient.Builder stsHttp = stsEndpoint == null ? http() : trustingHttp();
    PathStyle style = config.get(ArchiveConfig.PATH_STYLE);
    S3ClientBuilder builder =
        S3Client.builder()
            .region(region)
            .defaultsMode(DefaultsMode.STANDARD)
            .httpClientBuilder(http)
            .overrideConfiguration(overrides())
            .credentialsProvider(
                new S3Credentials(environment).choose(config, () -> sts(stsEndpoint, stsHttp)))
            .forcePathStyle(style == PathStyle.ON || (style == PathStyle.AUTO && endpoint != null))
            // Only Amazon's S3 supports the session authentication of directory buckets.
            .disableS3ExpressSessionAuth(endpoint != null)
            // Many compatible stores reject the SDK's trailing checksums and chunked signatures.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    return (endpoint == null ? builder : builder.endpointOverride(endpoint)).build();
  }

  /**
   * The endpoint at which a web identity token is exchanged for credentials; null for Amazon's
   * service. An S3-compatible store has its own token service at the store's endpoint. A token that
   * is meant for such a store must not be sent to Amazon.
   */
  @Nullable URI stsEndpoint() throws StartupException {
    String own = variable("AWS_ENDPOINT_URL_STS");
    String general = config.has(ArchiveConfig.ENDPOINT) ? "" : variable("AWS_ENDPOINT_URL");
    if (!own.isEmpty() || !general.isEmpty()) {
      return uri(own.isEmpty() ? general : own);
    }
    return endpoint != null
            && endpoint.getHost().matches(".*\\.(amazonaws\\.com(\\.cn)?|api\\.aws)")
        ? uri(variable("AWS_ENDPOINT_URL"))
        : endpoint;
  }

  private UrlConnectionHttpClient.Builder trustingHttp() throws StartupException {
    UrlConnectionHttpClient.Builder http = http();
    if (config.has(ArchiveConfig.CA_FILE)) {
      TrustManager[] trusted = trust(config.get(ArchiveConfig.CA_FILE));
      http.tlsTrustManagersProvider(() -> trusted);
    }
    return http;
  }

  private StsClient sts(@Nullable URI address, UrlConnectionHttpClient.Builder http) {
    StsClientBuilder builder =
        StsClient.builder()
            .region(region)
            .defaultsMode(DefaultsMode.STANDARD)
            .httpClientBuilder(http)
            .overrideConfiguration(overrides())
            .credentialsProvider(AnonymousCredentialsProvider.create());
    return (address == null ? builder : builder.endpointOverride(address)).build();
  }

  private static UrlConnectionHttpClient.Builder http() {
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(READ_TIMEOUT);
  }

  private static ClientOverrideConfiguration overrides() {
    return ClientOverrideConfiguration.builder()
        .defaultProfileFile(ProfileFile.aggregator().build()) // Ignores ~/.aws/config.
        .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
        .retryStrategy(
            AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(ATTEMPTS).build())
        .build();
  }

  private String first(Setting<String> setting, String... variables) {
    return config.has(setting) ? config.get(setting) : variable(variables);
  }

  private String variable(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static @Nullable URI uri(String text) throws StartupException {
    if (text.isEmpty()) {
      return null;
    }
    String problem =
        "archive.endpoint must be a URL without credentials, such as https://s3.example.com:9000";
    try {
      URI uri = new URI(text);
      if (!text.matches("https?://.*") || uri.getHost() == null || uri.getUserInfo() != null) {
        throw StartupException.configuration(problem);
      }
      return uri;
    } catch (URISyntaxException invalid) {
      throw StartupException.configuration(problem, invalid);
    }
  }

  private static TrustManager[] trust(Path file) throws StartupException {
    try (InputStream in = Files.newInputStream(file)) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        authorities.setCertificateEntry("authority-" + authorities.size(), each);
      }
      if (authorities.size() == 0) {
        throw new CertificateException("empty");
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(authorities);
      return factory.getTrustManagers();
    } catch (IOException unreadable) {
      throw StartupException.configuration(
          "archive.ca-file: " + ErrorText.of(unreadable), unreadable);
    } catch (GeneralSecurityException invalid) {
      throw StartupException.configuration(
          "archive.ca-file: " + file + " holds no certificate in PEM format", invalid);
    }
  }
}
