package io.pontoon.node.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.ScriptRequest;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Script;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs one script on a scratch keyspace before a node joins its groups. The first write and the
 * first script of a process link native functions and build Lua's library. On a busy machine that
 * outlasts the election timeout, so on a lane it would cost the node its leaderships.
 */
@NullMarked
final class FirstUse {
  private static final String SCRIPT =
      "redis.call('set', KEYS[1], 1, 'ex', 60) return {redis.call('incr', KEYS[1])}";

  private FirstUse() {}

  /** Returns the number of keys that the script has written. */
  static long run(NodeConfig config) {
    byte[] source = bytes(SCRIPT);
    byte[] header = ScriptRequest.header(0, Script.sha1(source), "");
    Args args = Args.of(List.of(header, bytes(""), source, bytes("1"), bytes("key")));
    byte[] command = new byte[CommandCodec.sizeBound(args)];
    int row = CommandTable.standard().internal("run_script").id();
    int length = CommandCodec.write(command, 0, row, 0, args);

    LogPayload.Builder entry = new LogPayload.Builder();
    entry.clusterVersion(ClusterVersion.CURRENT);
    entry.addBatch(
        /* session= */ 1,
        /* seq= */ 1,
        /* acked= */ 0,
        /* epoch= */ 1,
        /* count= */ 1,
        length,
        Unpooled.wrappedBuffer(command));
    KeyspaceStateMachine machine = new KeyspaceStateMachines(config).create(true, 0);
    try (OfflineReplica replica = new OfflineReplica(machine)) {
      replica.apply(entry.take(false, 1, 0));
      return machine.keys();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }
}
