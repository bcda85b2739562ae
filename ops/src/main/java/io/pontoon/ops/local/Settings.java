package io.pontoon.ops.local;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.StartupException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@code --set} was given: each setting goes to the kinds of process that know it, and one
 * that none knows is refused.
 */
public record Settings(Map<String, String> given) {
  public Settings {
    given = Map.copyOf(given);
  }

  /** One line for a name that neither nodes nor routers know. */
  private static String unknown(String name) {
    String ofRouter = RouterConfig.SCHEMA.unknown(name);
    String ofNode = NodeConfig.SCHEMA.unknown(name);
    return ofRouter.endsWith("?") && !ofNode.endsWith("?") ? ofRouter : ofNode;
  }

  /** Those of one kind of process, in a map that the caller may change. */
  public Map<String, String> of(Schema schema) throws StartupException {
    Map<String, String> known = new LinkedHashMap<>();
    for (Map.Entry<String, String> entry : given.entrySet()) {
      if (schema.takesShared(entry.getKey())) {
        known.put(entry.getKey(), entry.getValue());
      } else if (!NodeConfig.SCHEMA.takesShared(entry.getKey())
          && !RouterConfig.SCHEMA.takesShared(entry.getKey())) {
        throw StartupException.configuration("--set: " + unknown(entry.getKey()));
      }
    }
    return known;
  }

  /** Rejects unknown names and values that are not allowed. */
  public void check() throws StartupException {
    for (Schema schema : List.of(NodeConfig.SCHEMA, RouterConfig.SCHEMA)) {
      for (Map.Entry<String, String> entry : of(schema).entrySet()) {
        schema.find(entry.getKey()).parse(entry.getValue(), "--" + entry.getKey());
      }
    }
  }

  /** Of a node that has them. */
  public int lanes() throws StartupException {
    Map<String, String> lanes = new LinkedHashMap<>();
    for (Map.Entry<String, String> entry : given.entrySet()) {
      if (NodeConfig.SCHEMA.find(entry.getKey()) == NodeConfig.LANES) {
        lanes.put(NodeConfig.LANES.name(), entry.getValue());
      }
    }
    return NodeConfig.read(null, Map.of(), lanes).lanes();
  }
}
