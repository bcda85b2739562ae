package io.pontoon.ops.source;

import io.pontoon.common.config.HostPort;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the current master behind a source that may be a Sentinel. Thread-safe. */
@NullMarked
public final class SentinelLookup {
  /** The variable with the Sentinel's password, if that is not the master's. */
  public static final String PASSWORD_VARIABLE = "PONTOON_SENTINEL_PASSWORD";

  private final Endpoint firstMaster;

  /**
   * The Sentinel that the user named, followed by its peers. Empty if the source is not a Sentinel.
   */
  private final List<Endpoint> sentinels;

  private final String name;
  private final @Nullable String password;

  private SentinelLookup(
      Endpoint firstMaster, List<Endpoint> sentinels, String name, @Nullable String password) {
    this.firstMaster = firstMaster;
    this.sentinels = List.copyOf(sentinels);
    this.name = name;
    this.password = password;
  }

  /** A lookup for a source that is not a Sentinel. */
  public static SentinelLookup none(Endpoint server) {
    return new SentinelLookup(server, List.of(), "", null);
  }

  /**
   * Finds out whether the source is a Sentinel, and which master it names.
   *
   * @param name the master's name; null if the Sentinel has only one
   * @param password the Sentinel's password; null if it has none or uses the master's
   */
  public static SentinelLookup resolve(
      Endpoint source, @Nullable String name, @Nullable String password) {
    Reply masters = ask(source, password, "SENTINEL", "MASTERS");
    if (masters.isError()) {
      if (name != null || password != null) {
        throw new SourceException(
            "%s answers SENTINEL MASTERS with: %s; name a Sentinel, and give its password in %s"
                .formatted(source.place(), masters.utf8().strip(), PASSWORD_VARIABLE));
      }
      return none(source);
    }
    Map<String, HostPort> known = new TreeMap<>();
    for (Map<String, String> master : servers(masters)) {
      known.put(master.getOrDefault("name", ""), place(master));
    }
    String chosen = name != null ? name : known.size() == 1 ? known.keySet().iterator().next() : "";
    HostPort place = known.get(chosen);
    if (place == null) {
      throw new SourceException(
          "the Sentinel at %s knows the masters %s; choose one with --from-master"
              .formatted(source.place(), known.keySet()));
    }
    List<Endpoint> sentinels = new ArrayList<>(List.of(source));
    for (Map<String, String> other :
        servers(ask(source, password, "SENTINEL", "SENTINELS", chosen))) {
      sentinels.add(new Endpoint(place(other), source.access()));
    }
    return new SentinelLookup(new Endpoint(place, source.access()), sentinels, chosen, password);
  }

  /**
   * The master at startup, with the source's login. If the source is not a Sentinel, this is the
   * source itself.
   */
  public Endpoint firstMaster() {
    return firstMaster;
  }

  /**
   * Asks the first Sentinel that answers.
   *
   * @throws ServerException if none does, or during a failover
   */
  HostPort currentMaster() {
    if (sentinels.isEmpty()) {
      return firstMaster.place();
    }
    for (Endpoint sentinel : sentinels) {
      for (Map<String, String> master : mastersOf(sentinel)) {
        if (!name.equals(master.get("name"))) {
          continue;
        } else if (master.getOrDefault("flags", "").contains("failover_in_progress")) {
          throw new ServerException("asking the Sentinel", "a failover is in progress");
        }
        return place(master);
      }
    }
    throw new ServerException("asking the Sentinels", "none answers for the master " + name);
  }

  private List<Map<String, String>> mastersOf(Endpoint sentinel) {
    try {
      return servers(ask(sentinel, password, "SENTINEL", "MASTERS"));
    } catch (ServerException unreachable) {
      return List.of();
    }
  }

  /** The fields of each server in a Sentinel's reply; none for an error. */
  private static List<Map<String, String>> servers(Reply reply) {
    List<Map<String, String>> servers = new ArrayList<>();
    for (Reply server : reply.isError() ? List.<Reply>of() : reply.parts()) {
      Map<String, String> fields = new TreeMap<>();
      List<String> words = server.texts();
      for (int i = 0; i + 1 < words.size(); i += 2) {
        fields.put(words.get(i), words.get(i + 1));
      }
      servers.add(fields);
    }
    return servers;
  }

  private static HostPort place(Map<String, String> server) {
    return new HostPort(
        server.getOrDefault("ip", ""), Integer.parseInt(server.getOrDefault("port", "0")));
  }

  private static Reply ask(Endpoint source, @Nullable String password, String... command) {
    Endpoint own = new Endpoint(source.place(), new Access(source.access().tls(), null, password));
    try {
      return call(password == null ? source : own, command);
    } catch (ServerException refused) {
      // A Sentinel without a password rejects the master's login, so try again without a login.
      Reply anonymous = password == null && !refused.error().isEmpty() ? call(own, command) : null;
      if (anonymous == null || anonymous.isError()) {
        throw refused;
      }
      return anonymous;
    }
  }

  private static Reply call(Endpoint endpoint, String... command) {
    try (SourceServer server = new SourceServer(endpoint)) {
      return server.isSentinel()
          ? server.call(command)
          : new Reply('-', "it is not a Sentinel, or needs a login", null);
    }
  }
}
