package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.node.lane.NodeHeartbeat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Nodes warn of a peer with another eviction policy before a failover makes it the leader. */
@Tag("integration")
final class DifferingPoliciesTest extends Scenario {
  private final Logger log = (Logger) LoggerFactory.getLogger(NodeHeartbeat.class);
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  @BeforeEach
  void startWithoutEviction() {
    events.start();
    log.addAppender(events);
    log.setLevel(Level.WARN);
    start(1, config -> config.with(NodeConfig.MEMORY_POLICY, EvictionPolicy.NOEVICTION));
  }

  @AfterEach
  void restoreTheLog() {
    log.detachAppender(events);
    log.setLevel(null);
  }

  /** The first sentences of this thread's warnings; other tests can run worlds at the same time. */
  private List<String> warnings() {
    synchronized (events) {
      return events.list.stream()
          .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
          .map(ILoggingEvent::getFormattedMessage)
          .filter(message -> message.contains("eviction policy"))
          .map(message -> message.substring(0, message.indexOf('.')))
          .sorted()
          .toList();
    }
  }

  private void restartTheThirdNodeWithEviction() {
    world
        .nodes()
        .get(2)
        .restartWith(config -> config.with(NodeConfig.MEMORY_POLICY, EvictionPolicy.ALLKEYS_LRU));
    pass(20 * SECOND);
  }

  @Test
  void eachNodeWarnsOnceOfEachPeerThatDiffers() {
    restartTheThirdNodeWithEviction();

    assertEquals(
        List.of(
            "node 1 has the eviction policy noeviction, and this node has allkeys-lru",
            "node 2 has the eviction policy noeviction, and this node has allkeys-lru",
            "node 3 has the eviction policy allkeys-lru, and this node has noeviction",
            "node 3 has the eviction policy allkeys-lru, and this node has noeviction"),
        warnings());
  }

  @Test
  void aPolicyForTheWholeClusterCausesNoWarning() {
    check("CONFIG SET maxmemory-policy volatile-lru", "+OK");
    restartTheThirdNodeWithEviction();

    assertEquals(List.of(), warnings());
  }
}
