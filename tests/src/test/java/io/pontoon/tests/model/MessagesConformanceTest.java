package io.pontoon.tests.model;

import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Subscribers, publishers and clients with caches hear from Pontoon what they hear from
 * redis-server.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class MessagesConformanceTest {
  private static void compare(String lines, int... ports) {
    try (RedisServer redis = new RedisServer();
        Conversation conversation = new Conversation(redis, ports)) {
      conversation.compare(lines);
    }
  }

  @Test
  void messagesReachTheSubscribersOfRoutersAndOfNodes(TestCluster cluster) {
    compare(
        """
        a: UNSUBSCRIBE; PUNSUBSCRIBE; SUNSUBSCRIBE; UNSUBSCRIBE never
        a: SUBSCRIBE news sport news; PSUBSCRIBE n[ae]*; SSUBSCRIBE news
        b3: SUBSCRIBE news; PSUBSCRIBE n[ae]*; SSUBSCRIBE news; ECHO allowed
        p: PUBLISH news 1; SPUBLISH news 2; PUBLISH sport 3; PUBLISH name 4; PUBLISH other 5
        p: PUBSUB NUMSUB news sport other; PUBSUB NUMSUB; PUBSUB NUMPAT; PUBSUB CHANNELS s*
        p: PUBSUB SHARDCHANNELS; PUBSUB SHARDNUMSUB news sport
        p: PUBSUB; PUBSUB what; PUBSUB CHANNELS a b; PUBSUB NUMPAT a; PUBLISH a; SUBSCRIBE
        a: GET k; GET; NOSUCH; CLIENT ID; MULTI; PUBLISH a b; PING; PING a; PING a b
        a: UNSUBSCRIBE news; UNSUBSCRIBE; PUNSUBSCRIBE; GET k; SUNSUBSCRIBE; GET k; PING
        a: SELECT 3; SET k 1; SPUBLISH news 6; PUBLISH news 7
        a: MULTI; SET k 2; PUBLISH news 8; INCR other; PUBSUB NUMSUB news; EXEC
        a: MULTI; PUBLISH news never; DISCARD; MULTI; SSUBSCRIBE a; EXEC
        a: MULTI; SUBSCRIBE queued; EXEC
        p: PUBLISH queued 9
        a: RESET; PUBLISH queued 10
        p: COMMAND GETKEYS SPUBLISH a b
        """,
        cluster.port(),
        cluster.clientPort("node1"),
        cluster.clientPort("node2"));
  }
}
