package io.pontoon.tests.tls;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.Tls;
import io.pontoon.node.server.Node;
import io.pontoon.router.Router;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A cluster of one node in this process, and routers for it. */
final class OneNode implements AutoCloseable {
  static final String CLUSTER = "name-that-is-not-told";

  private final Path dir = Places.newDirectory("tls");
  final Tls tls;
  final Node node;

  OneNode(Map<String, String> settings) throws StartupException {
    NodeConfig config = config(settings, 1);
    tls = Tls.open(config.tls());
    node = Node.start(config, tls);
    Await.until("the node is ready", Await.PATIENCE, node::isReady);
  }

  NodeConfig config(Map<String, String> settings, int id) throws StartupException {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("cluster.name", CLUSTER);
    all.put("cluster.shards", "1");
    all.put("node.id", Integer.toString(id));
    all.put("node.port", Integer.toString(Places.freePort()));
    all.put("data-dir", dir.resolve("node" + id).toString());
    all.put("wal.fsync", "os");
    all.put("wal.segment-bytes", "1mb");
    return NodeConfig.read(null, Map.of(), all);
  }

  /** It may never find its way in. */
  Router startRouter(Tls own, Map<String, String> settings) throws StartupException {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("cluster.name", CLUSTER);
    all.put("cluster.nodes", "1@127.0.0.1:" + node.peerPort());
    all.put("router.port", "0");
    all.put("router.deadline", "5m");
    return Router.start(RouterConfig.read(null, Map.of(), all), own);
  }

  Router readyRouter(Tls own) throws StartupException {
    Router router = startRouter(own, Map.of());
    Await.until("the router is ready", Await.PATIENCE, router::isReady);
    return router;
  }

  @Override
  public void close() {
    node.close();
    Places.delete(dir);
  }
}
