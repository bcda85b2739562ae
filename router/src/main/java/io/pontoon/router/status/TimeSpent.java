package io.pontoon.router.status;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Where the time of one command went, in microseconds. A part that was not measured is {@link
 * #UNKNOWN}, for example because a node of an earlier release executed the command.
 *
 * @param reply from its arrival at the router to its reply
 * @param queue the remaining time: the network, and waiting behind other commands
 * @param lock waiting for keys that transactions held
 * @param replication waiting for a majority to store a write or to confirm a read
 * @param execution summed over the router and all groups, so it can exceed {@code reply}
 * @param retries lost to elections, slot moves and attempts that were given up
 * @param group the one that executed most of it; 0 if no group has replied
 * @param node that replied for this group; 0 if none has
 */
@NullMarked
public record TimeSpent(
    long reply,
    long queue,
    long lock,
    long replication,
    long execution,
    long retries,
    int group,
    int node) {
  public static final long UNKNOWN = -1;

  /** The known fields, by the names that users see. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = ReplyValue.map();
    fields.put("reply-us", reply);
    fields.put("queue-us", queue);
    fields.put("lock-us", lock);
    fields.put("replication-us", replication);
    fields.put("execution-us", execution);
    fields.put("retries-us", retries);
    fields.values().removeIf(Long.valueOf(UNKNOWN)::equals);
    if (node != 0) {
      fields.put("group", group);
      fields.put("node", node);
    }
    return fields;
  }
}
