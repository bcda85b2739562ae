package io.pontoon.tests.harness;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.ObjectStores;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketAlreadyExistsException;
import software.amazon.awssdk.services.s3.model.BucketAlreadyOwnedByYouException;

/** A real S3 store with one bucket: SeaweedFS on loopback, with static credentials. */
public final class SeaweedServer implements AutoCloseable {
  public static final String BUCKET = "pontoon";

  private static final String RELEASE = "seaweedfs-4.18";
  private static final String IDENTITIES =
      """
      {"identities": [
        {"name": "writer", "actions": ["Admin", "Read", "List", "Write"],
         "credentials": [{"accessKey": "writer", "secretKey": "writer-secret"}]},
        {"name": "reader", "actions": ["Read", "List"],
         "credentials": [{"accessKey": "reader", "secretKey": "reader-secret"}]}]}
      """;

  private final Path dir = Places.newDirectory("seaweedfs");
  private final Leash leash = new Leash(dir);
  private final int port = Places.freePort();
  private final List<String> command = new ArrayList<>();
  private final String host;
  private Process process;

  /** Starts a store and waits until it accepts objects. Skips the test if it is not installed. */
  public static SeaweedServer start() {
    return start("127.0.0.1");
  }

  /** As {@link #start()}; its S3 port listens on this address of this machine, as pods need. */
  public static SeaweedServer start(String host) {
    String home = System.getProperty("user.home") + "/.cache/pontoon/servers";
    Path program =
        Path.of(System.getenv().getOrDefault("PONTOON_TEST_SERVERS", home), RELEASE, "bin/weed");
    Assumptions.assumeTrue(
        Files.isExecutable(program), "needs " + RELEASE + ", which .ci/run installs: " + program);
    SeaweedServer server = new SeaweedServer(program, host);
    server.restart();
    return server;
  }

  private SeaweedServer(Path program, String host) {
    this.host = host;
    command.addAll(List.of(program.toString(), "-logtostderr", "server", "-dir=" + dir));
    command.addAll(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false"));
    command.addAll(List.of("-master.peers=none", "-master.volumeSizeLimitMB=1024"));
    command.addAll(List.of("-volume.max=64", "-volume.minFreeSpace=0"));
    command.addAll(List.of("-s3", "-s3.ip.bind=" + host, "-s3.port=" + port, "-s3.port.iceberg=0"));
    command.add("-s3.config=" + dir.resolve("identities.json"));
    command.add("-s3.port.grpc=" + Places.freePort());
    for (String part : List.of("master", "volume", "filer")) {
      command.add("-" + part + ".port=" + Places.freePort());
      command.add("-" + part + ".port.grpc=" + Places.freePort());
    }
  }

  /** Starts the store again after {@link #kill}, on the same ports and files. */
  public void restart() {
    ProcessBuilder builder = new ProcessBuilder(command).directory(dir.toFile());
    // SeaweedFS would otherwise take credentials and settings from the environment and the home
    // directory.
    builder.environment().clear();
    builder.environment().put("HOME", dir.toString());
    builder.environment().putAll(leash.environment());
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("log").toFile()));
    try {
      Files.writeString(dir.resolve("identities.json"), IDENTITIES);
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try (S3Client admin = client();
        ObjectStore probe = open("probe")) {
      Await.until(() -> "SeaweedFS answers\n" + logs(), Await.PATIENCE, () -> isUp(admin, probe));
    }
  }

  private boolean isUp(S3Client admin, ObjectStore probe) {
    if (!process.isAlive()) {
      throw new IllegalStateException("SeaweedFS has exited\n" + logs());
    }
    try {
      try {
        admin.createBucket(create -> create.bucket(BUCKET));
      } catch (BucketAlreadyExistsException | BucketAlreadyOwnedByYouException restarted) {
        // The bucket exists from an earlier start or attempt.
      }
      // Write twice. A new store accepts its first object immediately, but accepts a second one
      // only 15 s after it has started.
      probe.put("up", new byte[1]);
      probe.put("up", new byte[1]);
      probe.delete("up");
      return true;
    } catch (SdkException | StoreException notYet) {
      return false;
    }
  }

  /** A client of the SDK with all rights, for requests that the product does not make. */
  public S3Client client() {
    return S3Client.builder()
        .region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.STANDARD)
        .endpointOverride(URI.create(endpoint()))
        .forcePathStyle(true)
        .credentialsProvider(() -> AwsBasicCredentials.create("writer", "writer-secret"))
        .build();
  }

  public String endpoint() {
    return "http://" + host + ":" + port;
  }

  public String url(String prefix) {
    return "s3://" + BUCKET + "/" + prefix;
  }

  /** The variables with which a process may read and write the store. */
  public Map<String, String> environment() {
    return environmentOf("writer");
  }

  public Map<String, String> readOnlyEnvironment() {
    return environmentOf("reader");
  }

  private Map<String, String> environmentOf(String user) {
    return Map.of(
        "AWS_ACCESS_KEY_ID",
        user,
        "AWS_SECRET_ACCESS_KEY",
        user + "-secret",
        "PONTOON_ARCHIVE_ENDPOINT",
        endpoint());
  }

  public ObjectStore open(String prefix) {
    return open(url(prefix), environment());
  }

  /** Opens a URL as a process with these variables would. */
  public static ObjectStore open(String url, Map<String, String> environment) {
    try {
      return ObjectStores.open(url, ArchiveConfig.read(null, environment, Map.of()), environment);
    } catch (StartupException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Kills the store with SIGKILL. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  public long pid() {
    return process.pid();
  }

  public String logs() {
    return Processes.read(dir.resolve("log"));
  }

  @Override
  public void close() {
    kill();
    leash.close();
    Places.delete(dir);
  }
}
