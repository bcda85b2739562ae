package io.pontoon.ops.client;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.ring.Database;
import java.net.InetSocketAddress;

/**
 * A server that speaks RESP, and how to get in there.
 *
 * @param standbyRun the run for which a tool writes to a standby; 0 for none
 */
public record Endpoint(HostPort place, Access access, long standbyRun) {
  private static final int CONNECT_MILLIS = 5_000;

  public Endpoint(HostPort place, Access access) {
    this(place, access, 0);
  }

  /** How many keys it holds, in all databases. */
  public long keys() {
    try (RespConnection connection = connect()) {
      long keys = 0;
      for (int database = 0; database < Database.COUNT; database++) {
        connection.ask("SELECT", Integer.toString(database));
        keys += connection.ask("DBSIZE").number();
      }
      return keys;
    }
  }

  /** Connects and logs in; that and each read may take this long. */
  public RespConnection connect(int timeoutMillis) {
    return RespConnection.open(
        new InetSocketAddress(place.host(), place.port()), access, timeoutMillis, timeoutMillis);
  }

  /** Connects and logs in. Replies may take any time. */
  public RespConnection connect() {
    return RespConnection.open(
        new InetSocketAddress(place.host(), place.port()), access, CONNECT_MILLIS, 0);
  }
}
