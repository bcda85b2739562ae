package io.pontoon.router.search;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.search.expression.Condition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The commands that create, change, name and drop indexes. */
@NullMarked
final class IndexCommands {
  static final String EXISTS = "Index already exists";
  static final String ALIAS_EXISTS = "Alias already exists";
  static final String NO_ALIAS = "Alias does not exist";

  /**
   * For this long after its creation, an index that has never been complete may return partial
   * results.
   */
  private static final long NEW_MILLIS = 15 * 60_000;

  private static final byte[] NONE = {};

  private IndexCommands() {}

  /**
   * FT.CREATE. Some libraries send this command before every write, so an existing index is
   * detected early, at the cost of only one read.
   */
  static void create(SearchCall call) {
    if (call.caller().database() != 0) {
      throw new SearchException("Cannot create index on db != 0");
    }
    List<String> words = new ArrayList<>(call.words());
    words.set(0, call.enter(words.getFirst()));
    if (!call.keyspace().equals(call.caller().permissions().keyspace())) {
      // Check permissions before looking for a duplicate. Otherwise the error for a duplicate would
      // reveal the index names of a private keyspace.
      call.checkAccess(IndexDefinition.parse(words), false);
    }
    refuseTaken(call, call.catalog(), words.getFirst());
    IndexDefinition definition =
        IndexDefinition.parse(words, call.catalog().settings(), call.isStrict(), Condition::parse);
    // A TEMPORARY index needs write permission, because its expiry deletes its keys.
    call.checkAccess(definition, definition.idleSeconds() > 0);
    IndexEntry entry = entry(call, definition, List.of(), call.context().unixMillis() + NEW_MILLIS);
    check(
        call,
        new KnownIndex(entry, definition),
        () ->
            call.change(catalog -> {
              refuseTaken(call, catalog, entry.name());
              long expiry = TemporaryIndexes.expiry(definition, call.context().clusterTime.now());
              return definition.idleSeconds() == 0
                  ? catalog.with(entry)
                  : catalog.with(entry).withExpiry(entry, expiry);
            }));
  }

  private static void refuseTaken(SearchCall call, SearchCatalog catalog, String name) {
    if (catalog.named(call.keyspace(), name) != null) {
      throw new SearchException(EXISTS);
    }
  }

  private static IndexEntry entry(
      SearchCall call, IndexDefinition definition, List<String> aliases, long partialUntil) {
    long id = call.context().randomness.nextLong();
    return new IndexEntry(id, call.keyspace(), definition.words(), aliases, partialUntil);
  }

  private static void check(SearchCall call, KnownIndex index, Runnable then) {
    if (!index.definition().fitsVersion8()) {
      call.context().requireFeatures("this definition");
    }
    call.scatter(index, QueryKind.CHECK, List.of(), NONE, results -> then.run());
  }

  static void alter(SearchCall call) {
    KnownIndex altered = altered(call, call.catalog());
    check(
        call, altered, () -> call.change(catalog -> catalog.with(altered(call, catalog).entry())));
  }

  private static KnownIndex altered(SearchCall call, SearchCatalog catalog) {
    List<String> words = call.words();
    KnownIndex old = call.index(catalog, words.getFirst(), SearchCall.UNKNOWN_INDEX);
    IndexDefinition definition =
        old.definition().alter(words.subList(1, words.size()), call.isStrict());
    return new KnownIndex(
        entry(call, definition, old.entry().aliases(), old.entry().partialUntil()), definition);
  }

  /** FT.DROPINDEX. As in Redis, dropping a TEMPORARY index deletes its documents too. */
  static void dropIndex(SearchCall call) {
    if (isForcedToKeep(call) || hasOption(call, "DD")) {
      drop(call, !isForcedToKeep(call));
      return;
    }
    KnownIndex index =
        call.index(call.catalog(), call.words().getFirst(), SearchCall.UNKNOWN_INDEX);
    call.whenConfirmed(() -> drop(call, index.definition().idleSeconds() > 0));
  }

  /**
   * Whether the command has the option _FORCEKEEPDOCS. A Redis server that is being imported sends
   * that option in its replication stream.
   */
  private static boolean isForcedToKeep(SearchCall call) {
    return call.words().size() == 2 && call.words().get(1).equalsIgnoreCase("_FORCEKEEPDOCS");
  }

  /** FT.DROP, which deletes the documents by default. */
  static void drop(SearchCall call) {
    drop(call, !isForcedToKeep(call) && !hasOption(call, "KEEPDOCS"));
  }

  /**
   * Whether the command has this option. Old clients send an empty argument when they omit the
   * option.
   */
  private static boolean hasOption(SearchCall call, String option) {
    List<String> words = call.words();
    if (words.size() > 2) {
      throw new SearchException(
          "ERR wrong number of arguments: the only option is " + option,
          "Unknown argument: the only option is " + option);
    }
    boolean has = words.size() == 2 && words.get(1).equalsIgnoreCase(option);
    if (!has && words.size() > 1 && !(words.size() == 2 && words.get(1).isEmpty())) {
      throw new SearchException("Unknown argument: the only option is " + option);
    }
    return has;
  }

  private static void drop(SearchCall call, boolean withDocuments) {
    String name = call.words().getFirst();
    String local = call.enter(name);
    IndexEntry known = call.catalog().find(call.keyspace(), local);
    String dropped = known == null ? name : known.qualified(known.name());
    Runnable remove =
        () ->
            call.change(
                catalog ->
                    catalog.without(call.index(catalog, name, SearchCall.UNKNOWN_INDEX).entry()),
                () -> call.context().cursors.removeAll(dropped));
    if (withDocuments) {
      KnownIndex index = call.index(call.catalog(), name, SearchCall.UNKNOWN_INDEX);
      call.checkAccess(index.definition(), true);
      new DocumentDeletion(call, index, remove).next();
    } else {
      remove.run();
    }
  }

  static void addAlias(SearchCall call) {
    call.change(catalog -> withAlias(call, catalog));
  }

  static void updateAlias(SearchCall call) {
    call.change(catalog -> withAlias(call, withoutAlias(call, catalog)));
  }

  static void deleteAlias(SearchCall call) {
    call.change(catalog -> {
      SearchCatalog next = withoutAlias(call, catalog);
      if (next.hasSameContent(catalog)) {
        throw new SearchException(NO_ALIAS);
      }
      return next;
    });
  }

  private static SearchCatalog withAlias(SearchCall call, SearchCatalog catalog) {
    String alias = call.enter(call.words().get(0));
    String name = call.words().get(1);
    String missing = "Unknown index name (or name is an alias itself)";
    IndexEntry index = call.index(catalog, name, missing).entry();
    if (!index.name().equals(call.enter(name))) {
      throw new SearchException(missing);
    }
    if (catalog.aliased(call.keyspace(), alias) != null) {
      throw new SearchException(ALIAS_EXISTS);
    }
    if (catalog.named(call.keyspace(), alias) != null) {
      throw new SearchException("Alias conflicts with an existing index name");
    }
    return catalog.withAlias(index, alias, true);
  }

  private static SearchCatalog withoutAlias(SearchCall call, SearchCatalog catalog) {
    String alias = call.enter(call.words().getFirst());
    IndexEntry index = catalog.aliased(call.keyspace(), alias);
    if (index == null) {
      call.checkMayLearnOfAbsence();
      return catalog;
    }
    call.checkAccess(call.context().catalog.definition(index), false);
    return catalog.withAlias(index, alias, false);
  }

  static void list(SearchCall call) {
    String own = call.keyspace();
    List<String> names =
        call.catalog().indexes().stream()
            .filter(call::sees)
            .map(index -> own.isEmpty() ? index.qualified(index.name()) : index.name())
            .toList();
    RespWriter out = call.writer();
    out.set(names.size());
    for (String name : names) {
      if (name.contains("\r") || name.contains("\n")) {
        out.bulk(name);
      } else {
        out.simple(name);
      }
    }
    call.reply(out);
  }
}
