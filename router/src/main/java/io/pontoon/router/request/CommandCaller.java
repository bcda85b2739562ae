package io.pontoon.router.request;

import io.pontoon.common.acl.UserChange;
import io.pontoon.common.acl.Users;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * The client connection, as the router's own commands see it. Results that need other threads or
 * nodes come later, on the same loop.
 */
public interface CommandCaller {
  ClientState state();

  /** Monotonic nanoseconds of this turn of the loop. */
  long now();

  /** Closes the connection when all replies, including the current one, have been written. */
  void closeWhenWritten();

  /** Executes no further command of this client for this time, then runs {@code then}. */
  void block(long millis, Runnable then);

  /**
   * Passes to {@code then} of each numbered database how many keys it has in all groups, and how
   * many of them expire: two numbers for each. Null when a group did not reply.
   */
  void keyspace(Consumer<long[]> then);

  /**
   * Runs a command when all before it have their replies, and none behind it until it has its own.
   *
   * @param sink the one that the command's handler was given
   * @param command gets the sink for its reply
   */
  void alone(ReplySink sink, Consumer<ReplySink> command);

  /** Logs the client in; {@code then} gets null, or the error. */
  void logIn(String user, byte[] password, Consumer<String> then);

  /** Changes the cluster's users, see {@code UsersUpdate}; {@code then} gets null, or the error. */
  void changeUsers(Function<Users, UserChange> plan, Consumer<String> then);

  /** Sends commands to the leaders of groups, whatever level the client has chosen. */
  Submitter leaders();

  /** The links to nodes and groups. */
  ClusterClient clusterClient();

  /**
   * Ends another client's wait for a key, with an error or null for nil, and tells {@code then}
   * whether it waited.
   */
  void endWait(long client, String error, Consumer<Boolean> then);

  /** Passes the lines of {@code CLIENT LIST}, ordered by id, to {@code then}. */
  void clientLines(Predicate<ClientState> wanted, Consumer<String> then);

  /**
   * Closes connections of this router, its own behind the reply, and tells {@code then} how many.
   */
  void kill(Predicate<ClientState> wanted, IntConsumer then);

  /** Holds back all commands of this router's clients for a time, or their writes. */
  void pauseClients(long millis, boolean all, Runnable then);

  /** Ends that before its time. */
  void unpauseClients(Runnable then);
}
