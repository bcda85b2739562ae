package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** The state that the FT commands of one loop share. */
@NullMarked
public final class SearchContext {
  final CommandTable table;
  final TransactionLoop loop;
  final Cursors cursors;
  final IndexUses uses;
  final Randomness randomness;
  final CatalogCache catalog;
  final OwnTransactions own;
  final TemporaryIndexes temporary;
  final ClusterTime clusterTime;
  final CommandSpec step;

  /** The callbacks that wait until an index is marked as backfilled, by index ID. */
  final Map<Long, List<Consumer<Boolean>>> marking = new TreeMap<>();

  /** The IDs of the indexes that each open transaction has created or altered. */
  final Map<Long, Set<Long>> defining = new TreeMap<>();

  private final LongSupplier unixMillis;

  /** The slots of each group, cached for the cluster map with the epoch {@link #epoch}. */
  private List<GroupSlots> slots = List.of();

  private long epoch = -1;

  public SearchContext(
      CommandTable table,
      TransactionLoop loop,
      Cursors cursors,
      IndexUses uses,
      Randomness randomness,
      LongSupplier unixMillis,
      Consumer<PlannedTransaction> transactions) {
    this.table = table;
    this.loop = loop;
    this.cursors = cursors;
    this.uses = uses;
    this.randomness = randomness;
    this.unixMillis = unixMillis;
    this.catalog = new CatalogCache(table, loop);
    this.step = table.internal("search_step");
    this.clusterTime = new ClusterTime(loop);
    this.own = new OwnTransactions(this, transactions);
    this.temporary = new TemporaryIndexes(this);
  }

  public TransactionLoop loop() {
    return loop;
  }

  public Randomness randomness() {
    return randomness;
  }

  /** Whether all members support the search features that cluster version 9 has added. */
  boolean hasFeatures() {
    return loop.clusterClient().table().map().effectiveVersion() >= ClusterVersion.SEARCH_FEATURES;
  }

  boolean announcesRedis8() {
    return RedisVersion.of(loop.clusterClient().table().map().settings()) == RedisVersion.V8_8;
  }

  /** An option's value, or its default. */
  String setting(SearchSetting option, SearchCatalog in) {
    return in.settings().getOrDefault(option.name(), option.initial(announcesRedis8()));
  }

  /**
   * Whether replies have the Redis 7 format, as in release 0.5.0. Always false at cluster version
   * 9. At that version, nodes of release 0.6.0 would otherwise order their rows differently from
   * the router.
   */
  boolean repliesAsRedis7() {
    int version = loop.clusterClient().table().map().effectiveVersion();
    return !hasFeatures() || (version >= ClusterVersion.ANNOUNCED_REPLIES && !announcesRedis8());
  }

  String reply(SearchException refused) {
    return repliesAsRedis7() ? refused.replyOfRedis7() : refused.reply();
  }

  void requireFeatures(String what) {
    if (!hasFeatures()) {
      throw new SearchException(
          "ERR "
              + what
              + " needs a newer cluster version: upgrade all members, then run UPGRADE FINISH");
    }
  }

  long unixMillis() {
    return unixMillis.getAsLong();
  }

  /** Called every 100 ms. */
  public void onTimer() {
    catalog.onTimer();
    temporary.onTimer();
    cursors.onTimer(loop.now());
  }

  /** All slots by their groups. */
  List<GroupSlots> allSlots(RouteTable routes) {
    if (epoch != routes.epoch()) {
      slots = GroupSlots.all(routes);
      epoch = routes.epoch();
    }
    return slots;
  }
}
