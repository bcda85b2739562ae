package io.pontoon.ops.source;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.mirror.Origin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks one server about itself, on a connection that is reopened when it breaks. Not thread-safe.
 */
@NullMarked
public final class SourceServer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 5_000;

  /**
   * The position of a server's replication stream.
   *
   * @param hasLostMaster whether it is a replica that receives nothing
   * @param cutTime for a mirror, the time of a cut that the stream contains; otherwise 0
   */
  public record Position(String id, long offset, boolean hasLostMaster, long cutTime) {}

  private final Endpoint endpoint;
  private @Nullable RespConnection connection;

  public SourceServer(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  /** Returns the reply, even if it is an error. The command must be safe to repeat. */
  public Reply call(String... command) {
    for (int attempt = 1; ; attempt++) {
      try {
        RespConnection open = connection == null ? endpoint.connect(TIMEOUT_MILLIS) : connection;
        connection = open;
        return open.call(command);
      } catch (ServerException e) {
        boolean wasOpen = connection != null;
        close();
        if (!wasOpen || attempt == 2) {
          throw e;
        }
      }
    }
  }

  /**
   * Whether the server is a node of a Redis Cluster.
   *
   * @throws SourceException if it needs a login
   */
  public boolean isCluster() {
    Reply ping = call("PING");
    if (ping.isError() && ping.utf8().matches("(?s)(NOAUTH|DENIED).*")) {
      throw new SourceException(
          endpoint.place()
              + " answers: "
              + ping.utf8()
              + " Give the source's password in REDISCLI_AUTH, and its user with --from-user");
    }
    return mode().equals("cluster");
  }

  /** Whether it is {@code pontoon mirror}, which answers INFO even while it loads. */
  boolean isMirror() {
    return info("mirror").containsKey("mirror_ready");
  }

  /** The error of a mirror that is still loading; null for a ready one, and for other servers. */
  @Nullable String loading() {
    if (!isMirror()) {
      return null;
    }
    Reply reply = call("PING");
    return reply.isError() && reply.utf8().startsWith("LOADING") ? reply.utf8() : null;
  }

  boolean isSentinel() {
    return mode().equals("sentinel");
  }

  /**
   * Refuses a source that is a writable replica, because such a server does not replicate its own
   * writes to the importer.
   */
  public void requireNoWritableReplica() {
    if (!"replica".equals(hello("role"))) {
      return;
    }
    String readOnly = info("replication").get("slave_read_only");
    if (!"1".equals(readOnly)) {
      throw new SourceException(
          endpoint.place()
              + (readOnly == null
                  ? " is a replica that may have writes of its own; allow +info to check that,"
                  : " is a writable replica, whose own writes are not replicated; use --scan,")
              + " or import from its master");
    }
  }

  /**
   * Whether the server may be Valkey 9 or later, whose clusters can have several databases. With
   * {@code extended-redis-compatibility} every Valkey calls itself Redis 7.2.4.
   */
  boolean mayHaveClusterDatabases() {
    String version = Objects.requireNonNullElse(hello("version"), "");
    return version.equals("7.2.4") || !version.matches("[0-8]\\..*");
  }

  /** A field of the reply to HELLO; null if there is none. */
  private @Nullable String hello(String field) {
    List<Reply> hello = call("HELLO", "2").parts();
    for (int i = 0; hello != null && i + 1 < hello.size(); i += 2) {
      if (hello.get(i).utf8().equals(field)) {
        return hello.get(i + 1).utf8();
      }
    }
    return null;
  }

  /**
   * The server's mode, such as cluster or sentinel. It is read from HELLO, or from INFO if the
   * server lacks HELLO. Permissions cannot prevent this: every user may send HELLO, and a server
   * that is too old for HELLO has no ACLs.
   */
  private String mode() {
    String mode = hello("mode");
    return mode != null ? mode : info("server").getOrDefault("redis_mode", "standalone");
  }

  /** The fields of a section of INFO; none if the server does not allow it. */
  public Map<String, String> info(String section) {
    return fields(call("INFO", section));
  }

  public static Map<String, String> fields(Reply info) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : info.isError() ? List.<String>of() : info.lines()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return fields;
  }

  /**
   * The most data that a Pontoon cluster may hold; 0 for no limit. Unless it is set, the {@code
   * maxmemory} of tiered nodes is only an estimate from their present data.
   */
  public long capacity() {
    Map<String, String> memory = info("memory");
    long maxmemory = Long.parseLong(memory.getOrDefault("maxmemory", "0"));
    long tiered = Long.parseLong(memory.getOrDefault("tiering_data_max", "0"));
    boolean isEstimate =
        maxmemory > 0
            && tiered > maxmemory
            && !call("CONFIG", "GET", "maxmemory").lines().contains(Long.toString(maxmemory));
    return isEstimate ? tiered : maxmemory;
  }

  /** The replication position, or null if the server does not allow INFO. */
  public @Nullable Position position() {
    Reply reply = call("INFO", "replication");
    if (reply.isError() && reply.utf8().matches("(?s)(BUSY|LOADING) .*")) {
      return new Position("", 0, false, 0); // an empty ID matches no replication history
    }
    Map<String, String> info = fields(reply);
    String id = info.get("master_replid");
    String offset = info.get("master_repl_offset");
    return id == null || offset == null
        ? null
        : new Position(
            id,
            Long.parseLong(offset),
            "down".equals(info.get("master_link_status")),
            Origin.parse(info.get(Origin.FIELD)).cutTime());
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
