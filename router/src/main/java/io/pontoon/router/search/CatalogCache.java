package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.SearchKey;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.Planner;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One loop's copy of the search catalog. The copy may be out of date, so each command checks that
 * it is current. A query includes that check in its request to the group that has the {@link
 * SearchKey}.
 *
 * <p>Groups have copies too, by which all their replicas build the indexes ahead of queries. A copy
 * is sent to all groups after each change, to new groups, and to a group that reports an outdated
 * copy.
 */
@NullMarked
final class CatalogCache {
  private static final long RESEND_NANOS = 1_000_000_000;
  private static final long SOON_NANOS = 250_000_000;

  private final TransactionLoop loop;
  private final CommandSpec define;
  private final CommandTable commands;
  private final Map<Long, IndexDefinition> parsed = new TreeMap<>();

  /** The time at which each group was last sent the catalog or a change of it, by group ID. */
  private final Map<Integer, Long> sentAt = new TreeMap<>();

  /** The groups that may have missed a copy. */
  private final Set<Integer> missed = new TreeSet<>();

  /** The changes of each open transaction, in the form in which the groups will receive them. */
  private final Map<Long, CatalogWrite> drafts = new TreeMap<>();

  private SearchCatalog current = SearchCatalog.EMPTY;

  /**
   * The highest group ID at the last check. Groups with higher IDs are new, since IDs are never
   * reused.
   */
  private int newestGroup = Integer.MAX_VALUE;

  CatalogCache(CommandTable table, TransactionLoop loop) {
    this.loop = loop;
    this.commands = table;
    this.define = table.internal("search_define");
  }

  SearchCatalog current() {
    return current;
  }

  /** The catalog that a transaction will probably read. */
  SearchCatalog expectedBy(long transaction) {
    CatalogWrite draft = drafts.get(transaction);
    return draft == null ? current : draft.catalog();
  }

  /**
   * Whether changes are appended to the stored catalog as records. Appending needs a newer cluster
   * version. If the catalog already has records, another router has seen that version, even if this
   * router has not yet.
   */
  boolean isLogged(SearchCatalog stored) {
    return stored.log().hasRecords()
        || loop.clusterClient().table().map().effectiveVersion() >= ClusterVersion.CATALOG_LOG;
  }

  /** Records a change by a transaction or script. Groups get all its changes at its commit. */
  void draft(Planner planner, CatalogWrite write) {
    long transaction = planner.transaction();
    if (!drafts.containsKey(transaction)) {
      planner.afterAbort(() -> drafts.remove(transaction));
      planner.afterCommit(
          () -> publish(Objects.requireNonNull(drafts.remove(transaction)), false, () -> {}));
    }
    drafts.merge(transaction, write, (earlier, later) -> later.after(earlier));
  }

  /** Adopts a catalog that is known to be committed. */
  void adopt(SearchCatalog committed) {
    boolean concernsGroups = !copyOf(committed).hasSameContent(copyOf(current));
    current = committed;
    if (!concernsGroups) {
      return;
    }
    parsed
        .keySet()
        .retainAll(committed.indexes().stream().map(IndexEntry::id).collect(Collectors.toSet()));
    sentAt.clear();
  }

  IndexDefinition definition(IndexEntry entry) {
    if (parsed.size() > 2 * SearchCatalog.INDEXES_MAX) {
      parsed.clear(); // transactions add definitions that may never be committed
    }
    return parsed.computeIfAbsent(entry.id(), id -> IndexDefinition.parse(entry.words()));
  }

  /**
   * Sends a change that this loop has committed to the groups; {@code then} runs when they have it.
   *
   * @param creates whether it adds an index, and the client's reply waits for {@code then}
   */
  void publish(CatalogWrite write, boolean creates, Runnable then) {
    if (write.catalog().revision() > current.revision()) {
      adopt(write.catalog());
    }
    int[] groups = write.concernsGroups() ? loop.clusterClient().table().groups() : new int[0];
    Runnable sent = new Countdown(groups.length + 1, then);
    for (int group : groups) {
      if (loop.clusterClient().leader(group) == 0) {
        update(group, write.catalog(), write.difference(), false, () -> {});
        sent.run();
      } else {
        update(group, write.catalog(), write.difference(), creates, sent);
      }
    }
    sent.run();
  }

  private SearchCatalog copyOf(SearchCatalog catalog) {
    return isLogged(catalog) ? catalog.forGroups() : catalog;
  }

  private void update(
      int group,
      SearchCatalog committed,
      CatalogWrite.@Nullable Difference difference,
      boolean creates,
      Runnable then) {
    byte[] content = difference == null ? copyOf(committed).encode() : difference.content();
    Args args = Args.of(creates ? List.of(content, new byte[0]) : List.of(content));
    // Record the time first. Otherwise a query that overtakes this change would make the router
    // send the group a complete copy as well.
    sentAt.put(group, loop.now());
    if (difference == null) {
      send(group, args, then);
      return;
    }
    send(
        group,
        difference.spec(),
        args,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            missed.add(group);
            then.run();
          } else if (ReplyScan.number(reply, 0) == 0) {
            update(group, committed, null, creates, then);
          } else {
            then.run();
          }
        });
  }

  /**
   * Reads the catalog for a command that must also answer during an outage. The result is empty if
   * the catalog cannot be read within a short time.
   */
  void readSoon(Consumer<Optional<SearchCatalog>> then) {
    AtomicBoolean isAnswered = new AtomicBoolean();
    Consumer<Optional<SearchCatalog>> once =
        catalog -> {
          if (!isAnswered.getAndSet(true)) {
            then.accept(catalog);
          }
        };
    loop.later(SOON_NANOS, () -> once.accept(Optional.empty()));
    read(catalog -> once.accept(Optional.of(catalog)), () -> once.accept(Optional.empty()));
  }

  private void read(Consumer<SearchCatalog> then, Runnable failed) {
    CatalogRead.run(
        current,
        (command, args, replied) ->
            send(
                loop.clusterClient().table().groupOf(SearchKey.name()),
                commands.find(command),
                args,
                reply -> {
                  if (ReplyScan.isError(reply, 0)) {
                    failed.run();
                  } else {
                    replied.accept(reply);
                  }
                }),
        then,
        failed);
  }

  /** Sends the catalog to a group whose copy may be older than this one. */
  void refresh(int group) {
    Long last = sentAt.get(group);
    if (current.revision() > 0 && (last == null || loop.now() - last > RESEND_NANOS)) {
      sentAt.put(group, loop.now());
      send(group, Args.of(List.of(copyOf(current).encode())), () -> {});
    }
  }

  /** Sends the catalog to new groups, so that they index their slots as these arrive. */
  void onTimer() {
    RouteTable table = loop.clusterClient().table();
    if (table == null || table.groups().length == 0) {
      return;
    }
    int[] groups = table.groups();
    missed.removeIf(group -> Arrays.binarySearch(groups, group) < 0);
    List.copyOf(missed).forEach(this::refresh);
    int known = newestGroup;
    newestGroup = groups[groups.length - 1];
    if (newestGroup > known && table.map().effectiveVersion() >= define.clusterVersion()) {
      read(
          catalog -> {
            adopt(catalog);
            Arrays.stream(groups).filter(group -> group > known).forEach(this::refresh);
          },
          () -> {});
    }
  }

  /**
   * Sends a copy of the catalog to a group. A failed send is retried later. Otherwise the group
   * could keep a dropped index in memory.
   */
  private void send(int group, Args copy, Runnable then) {
    missed.remove(group);
    send(
        group,
        define,
        copy,
        reply -> {
          if (ReplyScan.isError(reply, 0)) {
            missed.add(group);
          }
          then.run();
        });
  }

  private void send(int group, CommandSpec spec, Args args, Consumer<byte[]> then) {
    GroupLink link = loop.clusterClient().link(group);
    ReplySink sink = new Answer(then);
    if (link == null
        || !link.add(spec.id(), 0, spec.isWrite(), new ClientReads(), args, sink, loop.now())) {
      sink.onError(Failure.busy(group));
    }
  }

  private record Answer(Consumer<byte[]> then) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      then.accept(Arrays.copyOfRange(from, offset, offset + length));
    }

    @Override
    public void onError(Failure failure) {
      then.accept(failure.reply());
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
