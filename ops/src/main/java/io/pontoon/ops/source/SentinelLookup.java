package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the master behind a source that is a Sentinel. */
@NullMarked
public final class SentinelLookup {
  /** The variable with the Sentinel's password, if that is not the master's. */
  public static final String PASSWORD_VARIABLE = "PONTOON_SENTINEL_PASSWORD";

  private SentinelLookup() {}

  /**
   * Returns the master with the source's login, or the source itself if it is no Sentinel.
   *
   * @param name of the master; null if the Sentinel has only one
   * @param password of the Sentinel; null if it has none, or the master's
   */
  public static Endpoint resolve(
      Endpoint source, @Nullable String name, @Nullable String password) {
    Reply masters = masters(source, password);
    if (masters.isError()) {
      if (name != null || password != null) {
        throw new SourceException(
            "%s answers SENTINEL MASTERS with: %s; name a Sentinel, and give its password in %s"
                .formatted(source.place(), masters.utf8().strip(), PASSWORD_VARIABLE));
      }
      return source;
    }
    Map<String, HostPort> known = new TreeMap<>();
    for (Reply master : masters.parts()) {
      Map<String, String> fields = new TreeMap<>();
      List<String> words = master.texts();
      for (int i = 0; i + 1 < words.size(); i += 2) {
        fields.put(words.get(i), words.get(i + 1));
      }
      known.put(
          fields.getOrDefault("name", ""),
          new HostPort(
              fields.getOrDefault("ip", ""), Integer.parseInt(fields.getOrDefault("port", "0"))));
    }
    HostPort place =
        name != null
            ? known.get(name)
            : known.size() == 1 ? known.values().iterator().next() : null;
    if (place == null) {
      throw new SourceException(
          "the Sentinel at %s knows the masters %s; choose one with --from-master"
              .formatted(source.place(), known.keySet()));
    }
    return new Endpoint(place, source.access());
  }

  private static Reply masters(Endpoint source, @Nullable String password) {
    Endpoint own = new Endpoint(source.place(), new Access(source.access().tls(), null, password));
    try {
      return ask(password == null ? source : own);
    } catch (ServerException refused) {
      // A Sentinel without a password rejects the master's login.
      Reply anonymous = password == null && !refused.error().isEmpty() ? ask(own) : null;
      if (anonymous == null || anonymous.isError()) {
        throw refused;
      }
      return anonymous;
    }
  }

  private static Reply ask(Endpoint endpoint) {
    try (SourceServer server = new SourceServer(endpoint)) {
      return server.isSentinel()
          ? server.call("SENTINEL", "MASTERS")
          : new Reply('-', "it is no Sentinel, or needs a login", null);
    }
  }
}
