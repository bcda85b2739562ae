package io.pontoon.router.cluster.reply;

/** Sends commands whose slots have moved to their new groups, by the newest map. */
@FunctionalInterface
public interface Rerouter {
  /** Sends the command or replies with an error. On the loop's thread. */
  void reroute(MovedCommand command, long now);
}
