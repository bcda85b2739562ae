package io.pontoon.tests.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ExposedPort;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;

/** Three nodes and two routers, each in a container with a root that cannot be written. */
final class Containers implements AutoCloseable {
  static final int CLIENTS = 6379;

  static final String IMAGE = System.getenv().getOrDefault("PONTOON_IMAGE", "pontoon:test");
  private static final long MEMORY = 512L << 20;
  private static final String FOUNDERS = "1@node1:7001,2@node2:7001,3@node3:7001";

  private static boolean built;

  private final Network network = Network.newNetwork();
  private final Map<String, GenericContainer<?>> all = new LinkedHashMap<>();

  private Containers() {}

  /** Builds the image, once; skips the test, and says so, where there is no engine. */
  static synchronized void requireImage() {
    Assumptions.assumeTrue(
        System.getenv("PONTOON_NO_DOCKER") == null
            && DockerClientFactory.instance().isDockerAvailable(),
        "no Docker engine answers; on Debian, as root: ops/docker/engine");
    if (built || System.getenv("PONTOON_IMAGE") != null) {
      return;
    }
    try {
      Path home = Path.of("..").toRealPath();
      Process build =
          new ProcessBuilder(home.resolve("ops/docker/build").toString(), IMAGE)
              .redirectErrorStream(true)
              .start();
      String said = new String(build.getInputStream().readAllBytes());
      if (build.waitFor() != 0) {
        throw new AssertionError("ops/docker/build: " + said);
      }
      built = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("resource") // closed by whoever asked for it
  static GenericContainer<?> container(String... command) {
    return new GenericContainer<>(IMAGE)
        .withCommand(command)
        .withExposedPorts(CLIENTS)
        .withCreateContainerCmdModifier(
            create -> create.getHostConfig().withReadonlyRootfs(true).withMemory(MEMORY));
  }

  static Containers start() {
    Containers cluster = new Containers();
    for (int id = 1; id <= 3; id++) {
      String name = "node" + id;
      cluster.all.put(
          name,
          container("node", "--node.id=" + id, "--node.host=" + name, "--node.stop-wait=60s"));
    }
    cluster.all.put("router1", container("router"));
    cluster.all.put("router2", container("router"));
    cluster.all.forEach((name, one) ->
        one.withNetwork(cluster.network)
            .withNetworkAliases(name)
            .withEnv("PONTOON_CLUSTER_NODES", FOUNDERS)
            .waitingFor(new Running()));
    cluster.all.values().parallelStream().forEach(GenericContainer::start);
    cluster.awaitWritable();
    return cluster;
  }

  /** The test itself waits for what it needs. */
  private static final class Running
      extends org.testcontainers.containers.wait.strategy.AbstractWaitStrategy {
    @Override
    protected void waitUntilReady() {
      // a container that has started is enough
    }
  }

  private static DockerClient docker() {
    return DockerClientFactory.instance().client();
  }

  private String id(String name) {
    return all.get(name).getContainerId();
  }

  void kill(String name) {
    docker().killContainerCmd(id(name)).exec();
  }

  /** As {@code docker stop}: returns the exit code. */
  long stop(String name, int seconds) {
    docker().stopContainerCmd(id(name)).withTimeout(seconds).exec();
    return docker().inspectContainerCmd(id(name)).exec().getState().getExitCodeLong();
  }

  void startAgain(String name) {
    docker().startContainerCmd(id(name)).exec();
  }

  void pause(String name) {
    docker().pauseContainerCmd(id(name)).exec();
  }

  void resume(String name) {
    docker().unpauseContainerCmd(id(name)).exec();
  }

  void cutOff(String name) {
    docker()
        .disconnectFromNetworkCmd()
        .withContainerId(id(name))
        .withNetworkId(network.getId())
        .exec();
  }

  void connectAgain(String name) {
    docker()
        .connectToNetworkCmd()
        .withContainerId(id(name))
        .withNetworkId(network.getId())
        .withContainerNetwork(
            new com.github.dockerjava.api.model.ContainerNetwork().withAliases(name))
        .exec();
  }

  List<String> names() {
    return new ArrayList<>(all.keySet());
  }

  String address(String name) {
    return docker()
        .inspectContainerCmd(id(name))
        .exec()
        .getNetworkSettings()
        .getNetworks()
        .values()
        .iterator()
        .next()
        .getIpAddress();
  }

  /** On this machine; another one after each start. */
  int port(String name) {
    return Integer.parseInt(
        docker()
            .inspectContainerCmd(id(name))
            .exec()
            .getNetworkSettings()
            .getPorts()
            .getBindings()
            .get(ExposedPort.tcp(CLIENTS))[0]
            .getHostPortSpec());
  }

  String say(String router, String... command) {
    try (RespConnection connection = RespConnection.open(port(router))) {
      return connection.call(command).text();
    }
  }

  /** Every group takes writes, by either router. */
  void awaitWritable() {
    for (String router : List.of("router1", "router2")) {
      Await.until(
          router + " reaches all groups",
          Await.PATIENCE,
          () -> {
            try (RespConnection connection = RespConnection.open(port(router))) {
              return !connection.within(10_000).call("DBSIZE").isError();
            } catch (UncheckedIOException | NullPointerException notYet) {
              return false;
            }
          });
    }
  }

  /** {@code pontoon health} in that container: whether the process says that it is ready. */
  boolean isReady(String name) {
    try {
      return all.get(name).execInContainer("pontoon", "health").getExitCode() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  String logs() {
    StringBuilder text = new StringBuilder();
    all.forEach((name, one) -> text.append(name).append(":\n").append(one.getLogs()));
    return text.toString();
  }

  @Override
  public void close() {
    all.values().parallelStream().forEach(GenericContainer::close);
    network.close();
  }
}
