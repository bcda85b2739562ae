package io.pontoon.ops.transfer;

import io.pontoon.common.command.option.Standby;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import io.pontoon.ops.transfer.standby.NodeShares;
import io.pontoon.ops.transfer.standby.Rehearsal;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** What Pontoon held when an import began, and whether it has lost keys since. Thread-safe. */
@NullMarked
final class TargetState {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int EVICTION_MILLIS = 2_000;

  private final Endpoint place;
  private volatile Endpoint writer;
  private final long evicted;
  private final String id;
  private volatile boolean hadFunctions;
  private final boolean acceptsAnyKeys;

  /**
   * Reads the cluster's state.
   *
   * @throws ServerException if it cannot be reached, or does not know DUMP yet
   */
  TargetState(Endpoint place) {
    this.place = place;
    this.writer = place;
    try (Pipeline to = new Pipeline(place)) {
      Reply dump = to.insist(Words.of("DUMP", "pontoon:import"), true);
      if (dump.isError()) { // DUMP may be unknown until an upgrade is finished
        throw new TransferException(
            place.place() + " answers DUMP with: " + ServerException.withRemedy(dump.utf8()));
      }
      hadFunctions = !List.of().equals(to.insist(Words.of("FUNCTION", "LIST"), true).parts());
      List<byte[]> spread = Words.of("SINTER");
      IntStream.range(0, 16).forEach(i -> spread.add(CommandBytes.utf8("pontoon:import:" + i)));
      acceptsAnyKeys = !to.insist(spread, true).isError();
    }
    evicted = number(info(), "evicted_keys");
    id = clusterId(place);
  }

  /** Makes later flushes pass through a standby's fence. */
  void writeAs(Endpoint fenced) {
    writer = fenced;
  }

  /** Begins to measure a dump against the present limits of the nodes. */
  Rehearsal rehearse(Path tempDirectory) {
    try (Pipeline to = new Pipeline(place)) {
      NodeShares shares = new NodeShares(to.insist(Words.of("STANDBY", "ROOM"), true));
      return new Rehearsal(shares, tempDirectory);
    }
  }

  void requireFit(Rehearsal dump) {
    try (Pipeline to = new Pipeline(place);
        SourceServer server = new SourceServer(place)) {
      dump.requireFit(to, server.capacity());
    }
  }

  /** Whether one command may name keys of several groups. */
  boolean acceptsAnyKeys() {
    return acceptsAnyKeys;
  }

  /** The number of keys in all databases. */
  long keys() {
    long keys = 0;
    try (Pipeline to = new Pipeline(place)) {
      for (int database = 0; database < Database.COUNT; database++) {
        if (database > 0 && to.ask(Words.of("SELECT", database)).isError()) {
          continue; // the import cannot use this database either
        }
        Reply size = to.insist(Words.of("DBSIZE"), true);
        keys += size.isError() ? firstKeys(to) : size.number();
      }
    }
    return keys;
  }

  /**
   * Estimates the number of keys for a user who may not count them: 0 if the database is empty,
   * otherwise at least 1.
   */
  private static long firstKeys(Pipeline to) {
    String cursor = "0";
    do {
      Reply page = to.insist(Words.of("SCAN", cursor, "COUNT", 1000), true);
      if (page.isError() || !page.parts().get(1).parts().isEmpty()) {
        return 1;
      }
      cursor = page.parts().getFirst().utf8();
    } while (!cursor.equals("0"));
    return 0;
  }

  /** Deletes all keys and function libraries, as {@code --flush} asks. */
  void flush() {
    require(Words.of("FLUSHALL"));
    if (hadFunctions) {
      require(Words.of("FUNCTION", "FLUSH"));
      hadFunctions = false;
    }
  }

  /**
   * Deletes all keys. Also deletes all function libraries, unless Pontoon had some before the
   * import.
   */
  void flushImported() {
    require(Words.of("FLUSHALL"));
    if (!hadFunctions) {
      require(Words.of("FUNCTION", "FLUSH"));
    }
  }

  private void require(List<byte[]> command) {
    try (Pipeline to = new Pipeline(writer)) {
      Reply reply = to.insist(command, true);
      if (reply.isError()) {
        String name = Words.keyword(command.getFirst());
        throw new TransferException(place.place() + " answers " + name + " with: " + reply.utf8());
      }
    }
  }

  /**
   * Refuses a cluster whose options would make it execute the source's commands differently from
   * Redis.
   */
  void requireRedisSemantics() {
    try (RespConnection connection = place.connect(TIMEOUT_MILLIS)) {
      List<String> value = connection.call("CONFIG", "GET", "default-expiry").lines();
      if (value.size() == 2 ? !value.getLast().equals("0") : addsExpiry(connection)) {
        throw new TransferException(
            "the cluster's default-expiry would give imported strings a TTL that they do not have;"
                + " run CONFIG SET default-expiry 0 during the import");
      }
    }
  }

  /**
   * Whether the cluster adds an expiry time to new keys. This check is for a user who may not run
   * {@code CONFIG}. It creates a key, reads the key's TTL and deletes the key, all in one
   * transaction.
   */
  private static boolean addsExpiry(RespConnection connection) {
    String key = "pontoon:import:" + UUID.randomUUID();
    connection.call("MULTI");
    connection.call("SET", key, "");
    connection.call("PTTL", key);
    connection.call("DEL", key);
    List<Reply> replies = connection.call("EXEC").parts();
    if (replies == null || replies.stream().anyMatch(Reply::isError)) {
      throw new TransferException(
          "nothing was imported, because the cluster's default-expiry cannot be read; allow"
              + " +config|get for the Pontoon user");
    }
    return replies.get(1).number() >= 0;
  }

  /**
   * Refuses a source that is the target cluster itself, because {@code --flush} would delete its
   * keys.
   */
  void requireOtherThan(Endpoint source) {
    if (source.place().equals(place.place()) || (!id.isEmpty() && id.equals(clusterId(source)))) {
      throw new TransferException(
          "nothing was imported, because --from and --server name the same cluster; name the Redis"
              + " with --from");
    }
  }

  /** Refuses a mirror of the target itself, which would send the flush back without end. */
  void requireOtherThan(Origin mirror) {
    if (id.isEmpty() && !mirror.equals(Origin.UNKNOWN)) {
      throw new TransferException(
          "Pontoon is unchanged, because it may be the cluster that the mirror follows; allow"
              + " +cluster|info for the Pontoon user");
    } else if (id.equals("pontoon_cluster_id:" + mirror.cluster())) {
      throw new TransferException(
          "Pontoon is unchanged, because the mirror follows the archive of this same cluster; name"
              + " the standby with --server");
    }
  }

  /** Refuses a standby that is being fed, for an import that would not fence the other one. */
  void requireUnfed() {
    try (SourceServer server = new SourceServer(place)) {
      if (Standby.Phase.FOLLOWING.word().equals(server.info("standby").get("standby_state"))) {
        throw new TransferException(
            "nothing was imported, because Pontoon is a standby that another import feeds; check"
                + " --server, or run 'pontoon promote'. Only an import from a mirror with --flush"
                + " can take over");
      }
    }
  }

  /** The server's cluster ID. Empty if the server is not Pontoon or does not report it. */
  private static String clusterId(Endpoint endpoint) {
    try (SourceServer server = new SourceServer(endpoint)) {
      return server.call("CLUSTER", "INFO").lines().stream()
          .filter(line -> line.startsWith("pontoon_cluster_id:"))
          .findFirst()
          .orElse("");
    }
  }

  private Map<String, String> info() {
    try (SourceServer server = new SourceServer(place)) {
      Map<String, String> fields = new HashMap<>(server.info("stats"));
      fields.putAll(server.info("memory"));
      if (fields.isEmpty()) {
        throw new TransferException(
            place.place()
                + " does not answer INFO, so evicted keys would go unnoticed; allow +info for the"
                + " Pontoon user");
      } else if (!fields.containsKey("evicted_keys")) {
        throw new ServerException(
            place.place() + " answers INFO", "TRYAGAIN no node has reported to this router yet");
      }
      return fields;
    }
  }

  private static long number(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }

  private static boolean mayEvict(Map<String, String> info) {
    return number(info, "maxmemory") > 0 && !"noeviction".equals(info.get("maxmemory_policy"));
  }

  /** Reports evictions during the import. Tolerates a cluster that is briefly unreachable. */
  void reportEvictions(TransferReport report) {
    try {
      reportEvictions(info(), report);
    } catch (ServerException e) {
      // The final check reports this if it persists.
    }
  }

  /**
   * Reports evictions after the last write. Waits first, because eviction runs in the background.
   */
  void reportLastEvictions(TransferReport report) {
    Map<String, String> info = info();
    if (mayEvict(info)) {
      Timer.pause(EVICTION_MILLIS);
      info = info();
    }
    reportEvictions(info, report);
  }

  private void reportEvictions(Map<String, String> info, TransferReport report) {
    if (number(info, "evicted_keys") > evicted) {
      report.incomplete("Pontoon has evicted keys during the import; raise its maxmemory");
    } else if (mayEvict(info) && number(info, "used_memory") > number(info, "maxmemory")) {
      report.incomplete("Pontoon is above its maxmemory and will evict keys; raise it");
    }
  }
}
