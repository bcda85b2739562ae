package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.ReplySink;
import org.jspecify.annotations.NullMarked;

/** The interface that handlers call to have a command executed, by groups or by another handler. */
@NullMarked
public interface Routing {
  String NO_MAP =
      "CLUSTERDOWN The cluster is down: none of cluster.nodes has sent this router the cluster map"
          + " yet; not executed";

  /** Starts a command that has passed the gate, as soon as the client's earlier commands allow. */
  void start(Request request);

  /**
   * Like {@link #start}, for a command that a handler has built; checks the cluster's state first.
   */
  void runInstead(Request request);

  /**
   * Like {@link #start}, for a MULTI block, which may be a numbered write.
   *
   * @param isWatchSpread whether its watched keys are in several groups, or were
   */
  void startBlock(Request block, boolean isWatchSpread);

  /** Calls the handler of the request's row at once. */
  void handle(Request request);

  /**
   * Sends a command to the group that owns its keys. If the keys are in several groups, the {@code
   * Across} strategy of the command's row decides how it is executed.
   */
  void byKeys(Request request);

  /** Executes a command as a transaction at once; the client has nothing else in flight. */
  void lock(Submitter session, CommandSpec spec, Args own, ReplySink sink);

  /** Whether the command has keys in several groups, and the cluster supports transactions. */
  boolean isAcross(CommandSpec spec, Args args);

  /** Whether commands may need keys of any group; not so at a node's own client port. */
  boolean servesAllKeys();

  /** Records the keys of a client's command or MULTI block, once, before it is started. */
  void observe(Request request);
}
