package io.pontoon.tests.kubernetes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.SeaweedServer;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** A namespace and an S3 store for the tests of a release that is archived. */
final class ArchivedRelease {
  /** The steps of a test. The release is not installed yet. */
  interface Steps {
    void run(Release release, SeaweedServer store) throws IOException;
  }

  private ArchivedRelease() {}

  /** Runs the steps in a new namespace, which is deleted afterwards. */
  static void run(Path directory, String subject, Steps steps) throws IOException {
    try (TestNamespace namespace = new TestNamespace(directory, subject)) {
      Release first = namespace.release();
      // A missing SeaweedFS must fail this test and not skip it, because publishing depends on it.
      try (SeaweedServer store = assertDoesNotThrow(() -> SeaweedServer.start(ownAddress(first)))) {
        String own = System.getProperty("kubernetes.values", "");
        Files.writeString(
            directory.resolve("values.yaml"),
            """
            routers: {service: {type: NodePort}}
            archive: {config: {endpoint: "%s"}}
            """
                    .formatted(store.endpoint())
                + (own.isEmpty() ? "" : Files.readString(Path.of(own))));
        steps.run(first, store);
      }
    }
  }

  /** The address of this machine on the route to the first node. No packet is sent. */
  private static String ownAddress(Release release) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(release.host(), 1));
      return System.getProperty("kubernetes.host", socket.getLocalAddress().getHostAddress());
    }
  }

  /** Turns on continuous backup by the README's commands. */
  static void startArchiver(Release release, SeaweedServer store) throws IOException {
    release.type(
        "AWS_ACCESS_KEY_ID=writer AWS_SECRET_ACCESS_KEY=writer-secret\n"
            + commands("Continuous backup", 0, store));
  }

  /** A block of commands under a heading of the README, with the test's bucket. */
  static String commands(String heading, int block, SeaweedServer store) throws IOException {
    String readme = Files.readString(Path.of("../charts/pontoon/README.md"));
    return readme
        .substring(readme.indexOf("## " + heading))
        .split("```", -1)[2 * block + 1]
        .replace("s3://bucket/prod", store.url("prod"));
  }

  static RespConnection connect(Release release) {
    return RespConnection.open(new InetSocketAddress(release.host(), release.port()), 10_000);
  }
}
