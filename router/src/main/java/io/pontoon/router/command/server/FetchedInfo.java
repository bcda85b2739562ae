package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandTable;
import io.pontoon.router.command.cluster.MigrationReply;
import io.pontoon.router.command.script.ScriptCommands;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.request.ClientContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the fields of INFO that neither the router nor the nodes' status has. One for each loop.
 */
@NullMarked
record FetchedInfo(CommandTable table, SearchHandlers search, ScriptCommands scripts) {
  /**
   * How long INFO waits for the counts of Lua functions. INFO must also answer during an outage, so
   * it omits the counts after this time.
   */
  private static final long PATIENCE_NANOS = 250_000_000;

  /**
   * Returns those of the requested INFO sections for which this class must fetch fields. A user
   * with a private keyspace gets no section that reveals other users' data.
   */
  static List<String> among(Set<String> sections, ClientContext client) {
    List<String> all =
        client.state().keyspace() == null
            ? List.of("migration", "memory", "search", "keysizes")
            : List.of("migration");
    return client.clusterClient().table() == null
        ? List.of()
        : all.stream().filter(sections::contains).toList();
  }

  /** Fetches the fields of one section. {@code then} may be called twice; the first call counts. */
  void fetch(String section, ClientContext client, Consumer<Map<String, Object>> then) {
    switch (section) {
      case "migration" ->
          MigrationReply.request(client.clusterClient(), reply -> then.accept(reply.summary()));
      case "search" -> search.describeIndexes(then);
      case "keysizes" -> new KeySizesReport(table.internal("key_sizes"), client, then).start();
      default -> {
        client.loop().later(PATIENCE_NANOS, () -> then.accept(Map.of()));
        scripts.describeFunctions(then);
      }
    }
  }

  /** The fields of a section whose group cannot answer. */
  static Map<String, Object> withoutAnswer(String section, ClientContext client) {
    return section.equals("migration")
        ? MigrationReply.withoutController(client.clusterClient().table().map()).summary()
        : Map.of();
  }
}
