package io.pontoon.ops.local;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.topology.ClientPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Moves the client ports of a migrated local cluster apart. Clusters in the first data format gave
 * their nodes consecutive ports, one each, whereas a node now listens on one port for each of its
 * lanes.
 */
@NullMarked
public final class ClientPortSpacing {
  private record NodePorts(Path configFile, ClientPorts ports) {}

  private ClientPortSpacing() {}

  /** Rewrites the files of nodes whose ports overlap; returns one line for each. */
  public static List<String> apply(List<Path> configFiles) throws IOException, StartupException {
    List<NodePorts> nodes = new ArrayList<>();
    for (Path file : configFiles) {
      nodes.add(new NodePorts(file, NodeConfig.read(file, Map.of(), Map.of()).clientPorts()));
    }
    nodes.removeIf(node -> node.ports.isNone());
    nodes.sort(Comparator.comparingInt(node -> node.ports.first()));
    List<String> changes = new ArrayList<>();
    int free = 0;
    for (NodePorts node : nodes) {
      int first = Math.max(free, node.ports.first());
      if (first != node.ports.first()) {
        setClientPort(node.configFile, first);
        changes.add(
            node.configFile
                + ": client.port is now "
                + first
                + ", because each lane needs its own port");
      }
      free = first + node.ports.count();
    }
    return changes;
  }

  private static void setClientPort(Path file, int port) throws IOException {
    String text =
        Files.readString(file).replaceAll("(?m)^client\\.port:.*$", "client.port: " + port);
    Path changed = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), text);
    Files.move(changed, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
