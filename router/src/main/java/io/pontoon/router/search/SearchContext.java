package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** What the FT commands of one loop share. */
@NullMarked
public final class SearchContext {
  final CommandTable table;
  final TransactionLoop loop;
  final Cursors cursors;
  final Randomness randomness;
  final CatalogCache catalog;
  final TemporaryIndexes temporary;
  final CommandSpec step;

  /** Who waits until an index, by its ID, is marked as backfilled. */
  final Map<Long, List<Consumer<Boolean>>> marking = new TreeMap<>();

  private final LongSupplier unixMillis;

  /** The slots of each group by the map of {@link #slotsEpoch}, as encoded bit sets. */
  private Map<Integer, byte[]> slots = Map.of();

  private long slotsEpoch = -1;

  public SearchContext(
      CommandTable table,
      TransactionLoop loop,
      Cursors cursors,
      Randomness randomness,
      LongSupplier unixMillis,
      Consumer<PlannedTransaction> transactions) {
    this.table = table;
    this.loop = loop;
    this.cursors = cursors;
    this.randomness = randomness;
    this.unixMillis = unixMillis;
    this.catalog = new CatalogCache(table, loop);
    this.step = table.internal("search_step");
    this.temporary = new TemporaryIndexes(this, transactions);
  }

  public TransactionLoop loop() {
    return loop;
  }

  public Randomness randomness() {
    return randomness;
  }

  /** Whether all members know what cluster version 9 has added to search. */
  boolean hasFeatures() {
    return loop.clusterClient().table().map().effectiveVersion() >= ClusterVersion.SEARCH_FEATURES;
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

  /** Every 100 ms. */
  public void onTimer() {
    catalog.onTimer();
    temporary.onTimer();
    cursors.onTimer(loop.now());
  }

  /** All slots by their groups. */
  Map<Integer, byte[]> allSlots(RouteTable routes) {
    if (slotsEpoch != routes.slotsEpoch()) {
      BitSet all = new BitSet();
      all.set(0, Slots.COUNT);
      slots = byGroup(all, routes);
      slotsEpoch = routes.slotsEpoch();
    }
    return slots;
  }

  static Map<Integer, byte[]> byGroup(BitSet wanted, RouteTable routes) {
    Map<Integer, BitSet> sets = new TreeMap<>();
    wanted.stream()
        .forEach(
            slot -> sets.computeIfAbsent(routes.groupOf(slot), group -> new BitSet()).set(slot));
    Map<Integer, byte[]> encoded = new TreeMap<>();
    sets.forEach((group, set) -> encoded.put(group, set.toByteArray()));
    return encoded;
  }
}
