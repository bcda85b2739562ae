package io.pontoon.ops.local;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Schema;
import io.pontoon.common.config.StartupException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What {@code --set} was given: each setting goes to the kinds of process that know it, and one
 * that none knows is refused.
 */
public record Settings(Map<String, String> given) {
  public Settings {
    given = Map.copyOf(given);
  }

  /** Those of one kind of process, in a map that the caller may change. */
  public Map<String, String> of(Schema schema) throws StartupException {
    Map<String, String> known = new LinkedHashMap<>();
    for (Map.Entry<String, String> entry : given.entrySet()) {
      if (schema.takesShared(entry.getKey())) {
        known.put(entry.getKey(), entry.getValue());
      } else if (!NodeConfig.SCHEMA.takesShared(entry.getKey())
          && !RouterConfig.SCHEMA.takesShared(entry.getKey())) {
        throw StartupException.configuration("--set: " + schema.unknown(entry.getKey()));
      }
    }
    return known;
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
