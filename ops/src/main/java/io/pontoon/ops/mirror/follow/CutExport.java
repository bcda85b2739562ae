package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.node.command.series.RuleCommands;
import io.pontoon.node.replica.machine.KeyExport;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.transfer.index.IndexWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Reads the keys and definitions of the cut that {@link ReplayedCluster#read} shows. */
@NullMarked
final class CutExport {
  private static final int STEP_KEYS = 256;

  private interface Visitor {
    void visit(ReplayedGroup group, long entry);
  }

  private final ReplayedCluster cluster;
  private final FollowerFeatures features;
  private long visited;

  CutExport(ReplayedCluster cluster, FollowerFeatures features) {
    this.cluster = cluster;
    this.features = features;
  }

  /**
   * Visits about {@code count} keys, and returns the next cursor or 0. All replicas have the same
   * hash seed, so a cursor stays valid when its slot moves.
   */
  private long walk(long cursor, long count, Visitor visitor) {
    visited = 0;
    long position = cursor;
    while (position >= 0 && position < KeyIndex.KEYS_END) {
      if (visited >= Math.max(1, count)) {
        return position;
      }
      int slot = (int) (position >>> KeyIndex.HASH_BITS);
      ReplayedGroup group = cluster.owner(slot);
      group.hideUncommitted();
      long next =
          group
              .keyspace()
              .walk()
              .scanSlot(
                  slot,
                  position,
                  Math.clamp(count, 1, STEP_KEYS),
                  entry -> {
                    visited++;
                    visitor.visit(group, entry);
                  });
      position = next == 0 ? KeyIndex.position(slot + 1, 0) : next;
    }
    return 0;
  }

  /** Fails at the first library or key that the followers cannot hold, unless it is skipped. */
  void checkTypes() {
    checkLibraries();
    if (!features.profile().isPontoon() && !features.profile().skipsUnsupported()) {
      walk(0, Long.MAX_VALUE, (group, entry) -> features.admits(group.keyspace(), entry));
    }
  }

  private void checkLibraries() {
    features.libraries(cluster.owner(CatalogKey.name()).string(CatalogKey.name()));
  }

  /** Returns the number of keys. */
  long dump(RdbWriter to) {
    checkLibraries();
    KeyExport export = KeyExport.forReplica(to);
    walk(
        0,
        Long.MAX_VALUE,
        (group, entry) -> {
          if (features.admits(group.keyspace(), entry)) {
            write(export, group, entry);
          }
        });
    features.wrote(to.isTargetSpecific());
    return export.count();
  }

  long scan(long cursor, int count, RdbWriter to) {
    KeyExport export = KeyExport.forReplica(to);
    return walk(cursor, count, (group, entry) -> write(export, group, entry));
  }

  /** Returns the number of keys. */
  long dumpNames(List<byte[]> names, RdbWriter to) {
    KeyExport export = KeyExport.forReplica(to);
    for (byte[] name : names) {
      ReplayedGroup group = cluster.owner(name);
      write(export, group, group.find(name));
    }
    return export.count();
  }

  boolean has(byte[] name) {
    ReplayedGroup group = cluster.owner(name);
    long entry = group.find(name);
    return entry != Keyspace.ABSENT && features.hasTypeOf(group.keyspace(), entry);
  }

  private void write(KeyExport export, ReplayedGroup group, long entry) {
    if (entry != Keyspace.ABSENT && features.hasTypeOf(group.keyspace(), entry)) {
      export.unixAhead(group.replica().unixAhead());
      export.writeKey(group.keyspace(), entry);
    }
  }

  /** The commands expect database 0 to be selected, and leave it selected. */
  List<List<byte[]>> definitions(SentDefinitions dumped) {
    List<List<String>> commands = new ArrayList<>();
    if (features.has(FollowerProfile.ServerModule.TIMESERIES)) {
      Map<Integer, List<List<String>>> rules = rulesByDatabase();
      rules.forEach((database, its) -> {
        if (database != 0) {
          commands.add(List.of("SELECT", database.toString()));
        }
        commands.addAll(its);
      });
      if (rules.keySet().stream().anyMatch(database -> database != 0)) {
        commands.add(List.of("SELECT", "0"));
      }
    }
    List<List<String>> search = searchDefinitions();
    if (features.profile().isPontoon()) { // Other servers get no definitions from a dump.
      commands.addAll(dumped.removals(search));
    }
    search.forEach(command -> commands.add(withScan(command)));
    return commands.stream()
        .map(words ->
            words.stream().map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList())
        .toList();
  }

  List<List<String>> searchDefinitions() {
    byte[] catalog = cluster.owner(SearchKey.name()).string(SearchKey.name());
    return features.has(FollowerProfile.ServerModule.SEARCH) && catalog.length > 0
        ? IndexWriter.commands(SearchCatalog.decode(catalog), features.profile().isPontoon())
        : List.of();
  }

  /** Lets Redis apply synonyms to the documents that it has indexed since FT.CREATE. */
  private static List<String> withScan(List<String> command) {
    List<String> words = new ArrayList<>(command);
    if (words.getFirst().equals("FT.SYNUPDATE")
        && !words.get(4).equalsIgnoreCase("SKIPINITIALSCAN")) {
      words.remove(3);
    }
    return words;
  }

  private Map<Integer, List<List<String>>> rulesByDatabase() {
    Map<Integer, List<List<String>>> rules = new TreeMap<>();
    Collection<ReplayedGroup> groups = cluster.groups().values();
    groups.forEach(ReplayedGroup::hideUncommitted);
    if (groups.stream().noneMatch(group -> group.keyspace().writer().indexes().hasLinks())) {
      return rules;
    }
    walk(
        0,
        Long.MAX_VALUE,
        (group, entry) -> {
          Keyspace keyspace = group.keyspace();
          if (keyspace.type(entry) == ValueType.TIME_SERIES) {
            byte[] source = ReplayedGroup.nameOf(keyspace, entry);
            List<List<String>> own =
                RuleCommands.of(keyspace, entry, name -> hasSource(name, source));
            if (!own.isEmpty()) {
              List<List<String>> all =
                  rules.computeIfAbsent(keyspace.databases().of(entry), _ -> new ArrayList<>());
              all.addAll(own);
              if (features.profile().isPontoon()) { // This was not tested against Redis's module.
                RuleCommands.reopening(keyspace, entry).ifPresent(all::add);
              }
            }
          }
        });
    return rules;
  }

  private boolean hasSource(byte[] name, byte[] source) {
    ReplayedGroup group = cluster.owner(name);
    long entry = group.find(name);
    return entry != Keyspace.ABSENT && RuleCommands.hasSource(group.keyspace(), entry, source);
  }
}
