package io.pontoon.ops.client;

import io.pontoon.common.env.ErrorText;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Asks routers what a person would ask through redis-cli, on a connection of its own each time: the
 * first router that answers is enough.
 */
public final class RouterClient {
  private static final int CONNECT_MILLIS = 1_000;

  /** Longer than the cluster itself takes to say that it does not know what became of a change. */
  private static final int ANSWER_MILLIS = 15_000;

  private static final List<String> REFUSALS =
      List.of("NOAUTH", "WRONGPASS", "NOPERM", "DENIED", "ERR AUTH", "ERR this port takes TLS");

  private final List<InetSocketAddress> routers;
  private final Access access;

  public RouterClient(List<InetSocketAddress> routers, Access access) {
    this.access = access;
    this.routers = List.copyOf(routers);
  }

  /**
   * What came back.
   *
   * @param done false for an error, and when nobody answered
   * @param lines of a text, or the texts of an array; of an error its one line
   */
  public record Told(boolean done, List<String> lines) {
    public String first() {
      return lines.isEmpty() ? "" : lines.getFirst();
    }

    /** Whether who asks is not let in, so that it is no use to ask again. */
    public boolean isRefusal() {
      return !done && REFUSALS.stream().anyMatch(first()::startsWith);
    }
  }

  /** Says {@code words} to a router. Never fails: what went wrong is in the answer. */
  public Told ask(String... words) {
    String why = "there is none";
    for (InetSocketAddress router : routers) {
      try {
        return ask(router, access, CONNECT_MILLIS, ANSWER_MILLIS, words);
      } catch (ServerException e) {
        why = ErrorText.of(e.getCause());
      }
    }
    return new Told(false, List.of("no router answers: " + why));
  }

  /**
   * Logs in, and asks unless that is refused.
   *
   * @throws ServerException if there is no reply
   */
  static Told ask(
      InetSocketAddress router,
      Access access,
      int connectMillis,
      int replyMillis,
      String... words) {
    try (RespConnection connection =
        RespConnection.open(router, access, connectMillis, replyMillis)) {
      return new Told(true, connection.ask(words).lines());
    } catch (ServerException e) {
      if (e.error().isEmpty()) {
        throw e;
      }
      return new Told(false, List.of(e.error()));
    }
  }
}
