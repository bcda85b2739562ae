package io.pontoon.node.controller;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Clock;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.UpgradeStatus;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminReply.Status;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.protocol.ZoneUsage;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GatherRequest;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.Load;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.placement.PlacementLimits;
import io.pontoon.node.placement.Plan;
import io.pontoon.node.placement.Planner;
import io.pontoon.node.placement.Sizing;
import io.pontoon.node.placement.SizingHistory;
import io.pontoon.node.placement.ZoneHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees to it, while this node leads the meta group, that everything comes to be where it should,
 * and that users get what they ask. Keeps nothing that counts: who leads next finds it all in the
 * map, and only measures anew for how long somebody has been dead.
 *
 * <p>Used on one thread.
 */
public final class Controller {
  private static final Logger log = LoggerFactory.getLogger(Controller.class);

  /** Who asks for more than so many changes at a time is told to come again. */
  private static final int WAITING_MAX = 1_000;

  private static final long ANSWER_NANOS = 10_000_000_000L;
  private static final long MILLI = 1_000_000;

  /** The slot moves that start in a second for each active node, unless a rate is configured. */
  private static final int SLOTS_PER_NODE_SECOND = 400;

  /** A plan is made anew after so long though nothing is known to have changed: who leads may. */
  private static final long ANEW_NANOS = 3_000_000_000L;

  /** A group keeps replies this long for a router that is cut off, so its removal waits as long. */
  private static final long LATE_REPLY_MILLIS = 60_000;

  /** What a controller needs of the rest of its node. */
  public interface Environment {
    /** The newest map that this node knows. */
    ClusterMap map();

    /** The node that leads a group, as far as is known here; 0 when it is not. */
    int leader(int group);

    /** Nodes and routers, as gossip knows them. */
    List<Member> members();

    /** Asks the meta group for a change. */
    void request(MapChange change);

    /** Tells somebody the newest map. */
    void tell(PeerChannel to);

    /** What this node knows about the continuous backup. */
    default ArchiveStatus archive() {
      return ArchiveStatus.OFF;
    }
  }

  private record Waiting(
      long id, AdminOutcome adminOutcome, Consumer<AdminReply> answer, long until) {}

  private final int self;
  private final PlacementLimits placementLimits;
  private final Clock clock;
  private final IntPredicate alive;
  private final long clusterId;
  private final Environment around;
  private final Planner planner = new Planner();
  private final RebalanceProgress rebalanceProgress = new RebalanceProgress();
  private final RuleChangeTimer ruleChangeTimer = new RuleChangeTimer();
  private final MoveRateLimiter moveRateLimiter = new MoveRateLimiter(Integer.MAX_VALUE);
  private int slotsPerSecond = Integer.MAX_VALUE;
  private final TreeMap<Integer, Long> deadSince = new TreeMap<>();
  private final TreeMap<Integer, Long> emptySince = new TreeMap<>();
  private final TreeSet<Integer> drained = new TreeSet<>();
  private final TreeSet<Long> arrived = new TreeSet<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private final PendingChanges pendingChanges = new PendingChanges();
  private final ArrayDeque<MapChange.Depart> ready = new ArrayDeque<>();
  private PinControl pins;
  private final GatheredSlots gathered = new GatheredSlots();
  private LoadReports reports = new LoadReports(null);
  private SilentZones silentZones;
  private final PlacementStatus status = new PlacementStatus();
  private final LoadTimers timers;
  private final SizingHistory sizings;
  private final ZoneHistory zones;
  private final MoveWindow moveWindow = new MoveWindow();
  private final MoveWaves waves = new MoveWaves();
  private String outcomeKey = "";
  private ClusterMap planned;
  private long plannedAt;

  /**
   * Whether the last plan was empty, and not because somebody was waited for; then only something
   * new makes another one.
   */
  private boolean settled;

  private long now;

  /**
   * @param alive whether a node is, as far as gossip tells
   * @param clusterId drawn for a cluster that has none
   */
  public Controller(
      int self,
      PlacementLimits placementLimits,
      Clock clock,
      IntPredicate alive,
      long clusterId,
      Environment around) {
    this.self = self;
    this.placementLimits = placementLimits;
    this.clock = clock;
    this.alive = alive;
    this.clusterId = clusterId;
    this.around = around;
    this.timers = new LoadTimers(placementLimits.thresholds().afterMillis());
    this.sizings = new SizingHistory(placementLimits.thresholds().mergeAfterMillis());
    this.zones = new ZoneHistory(placementLimits.thresholds(), clock.monotonicNanos() / MILLI);
    this.pins = new PinControl(true, clock::monotonicNanos);
    this.silentZones = new SilentZones(placementLimits.deadAfterMillis(), 0);
  }

  /** Sets {@code placement.zone-dead-after}; before the first tick. */
  public void zoneDeadAfter(long millis) {
    silentZones = new SilentZones(placementLimits.deadAfterMillis(), millis);
  }

  /** Sets what asks every node for its {@link LoadReport}; before the first tick. */
  public void pollReportsWith(Runnable poll) {
    reports = new LoadReports(poll);
  }

  /** A node has answered the poll. */
  public void onReport(int node, LoadReport report) {
    settled &= !reports.add(node, report, clock.monotonicNanos());
    settled &= report.groups().stream().allMatch(group -> group.work() == 0);
  }

  /** What fits nowhere; nothing unless this node leads the meta group. Any thread. */
  public Plan.Blocked blocked() {
    return status.blocked();
  }

  /** Slots that are too busy to balance; none unless this node leads the meta group. Any thread. */
  public List<Plan.HotSlot> hotSlots() {
    return status.hotSlots();
  }

  /** Whether slots that are used together are pinned automatically; before the first tick. */
  public void automaticPins(boolean on) {
    pins = new PinControl(on, clock::monotonicNanos);
  }

  /** Sets the secret that signs outcome tokens if the cluster has none; before the first tick. */
  public void outcomeKey(String drawn) {
    outcomeKey = drawn;
  }

  /** Sets {@code rebalance.slots-per-second}; before the first tick. */
  public void slotsPerSecond(int most) {
    slotsPerSecond = most;
  }

  private int leader() {
    return around.leader(GroupInfo.META);
  }

  private boolean leads() {
    return leader() == self;
  }

  /** Some times a second, and when the map has changed. */
  public void tick() {
    now = clock.monotonicNanos();
    ClusterMap map = around.map();
    if (!leads() || map.groups().isEmpty()) {
      deadSince.clear();
      emptySince.clear();
      pendingChanges.clear();
      ready.clear();
      pins.reset();
      gathered.clear();
      reports.clear();
      silentZones.clear();
      status.clear();
      timers.clear();
      sizings.clear();
      zones.clear(now / MILLI);
      planned = null;
      giveUp();
      return;
    }
    rebalanceProgress.tick(now);
    ruleChangeTimer.tick(map, now).ifPresent(around::request);
    look(map);
    long active = map.nodes().stream().filter(NodeInfo::isActive).count();
    moveRateLimiter.rate(
        slotsPerSecond > 0 ? slotsPerSecond : (int) active * SLOTS_PER_NODE_SECOND,
        reports.showClients());
    silentZones.postpone(map, deadSince, now);
    reports.tick(map, this::deadMillis, now);
    followWave(map);
    moveWindow.tick(now, (int) active, map.moves().size(), reports.showClients());
    requestMissingValues(map);
    timers.tick(map, now);
    zones.tick(map, now / MILLI);
    pins.tick(map.ring().pins(), () -> pendingChanges.on(map, now)).forEach(this::requestPin);
    boolean nothingNew =
        planned == map
            && settled
            && deadSince.isEmpty()
            && emptySince.isEmpty()
            && now - plannedAt < ANEW_NANOS;
    if (!nothingNew) {
      plan(map);
    }
    startMoves();
    answer(map);
  }

  private void requestMissingValues(ClusterMap map) {
    StatedZones.changes(pendingChanges.on(map, now), around.members()).forEach(this::request);
    if (map.clusterId() == 0) {
      around.request(new MapChange.Named(clusterId));
    }
    if (map.version() >= ClusterVersion.SIGNED_OUTCOMES
        && map.settings().outcomeKey().isEmpty()
        && !outcomeKey.isEmpty()) {
      around.request(
          new MapChange.Configured(
              0, new TreeMap<>(Map.of(ClusterSettings.OUTCOME_KEY, outcomeKey))));
    }
  }

  private void plan(ClusterMap map) {
    ClusterMap expected = pendingChanges.on(map, now);
    if (!expected.ring().wanted().equals(map.ring().wanted())) {
      timers.clear(); // slots are about to move
    }
    if (planned != null && planned.nodes().size() != map.nodes().size()) {
      sizings.nodesChanged();
    }
    Plan decided = planner.decide(expected, this::deadMillis, load(expected), limits());
    List<MapChange> plan = decided.changes();
    status.planned(decided, now);
    timers.overloaded(decided.overloaded());
    moveWindow.overloaded(!decided.overloaded().isEmpty());
    sizings.add(decided.sizing(), now / MILLI);
    ready.clear(); // each slot goes where it should by itself: it is in this plan too
    for (MapChange change : plan) {
      if (change instanceof MapChange.Depart depart) {
        ready.add(depart);
      } else {
        request(change);
      }
    }
    planned = map;
    plannedAt = now;
    settled = plan.isEmpty() && pendingChanges.isEmpty() && deadSince.isEmpty();
  }

  private PlacementLimits limits() {
    return placementLimits.withSlotMovesAtMost(moveWindow.size());
  }

  private void requestPin(MapChange change) {
    if (change instanceof MapChange.Pin pin) {
      status.decided("pin slots " + pin.slots() + ", because commands use them together", now);
    } else if (change instanceof MapChange.Unpin unpin) {
      status.decided(
          "unpin slots " + unpin.slots() + ", because commands no longer use them together", now);
    }
    request(change);
  }

  private void request(MapChange change) {
    pendingChanges.add(change, now);
    around.request(change);
  }

  /** Whether slots wait to set out, so that {@link #startMoves} is worth calling. */
  public boolean hasWaitingMoves() {
    return !ready.isEmpty() && leads();
  }

  /** Lets slots set out of which it is known that they should, as many as may by now. */
  public void startMoves() {
    now = clock.monotonicNanos();
    moveRateLimiter.tick(now);
    boolean inWaves = reports.showClients();
    if (inWaves && !waves.isDue(now)) {
      return;
    }
    List<MapChange.Depart> starting = new ArrayList<>();
    for (int n = moveRateLimiter.acquire(ready.size()); n > 0; n--) {
      starting.add(ready.poll());
    }
    if (inWaves) {
      waves.started(starting, commandsPerSecond(starting), now);
    }
    starting.forEach(around::request);
  }

  /** Estimates how often clients use these slots, from an even spread within each group. */
  private double commandsPerSecond(List<MapChange.Depart> departs) {
    if (departs.isEmpty()) {
      return 0;
    }
    SlotOwners owners = around.map().slots();
    Map<Integer, Integer> owned = new TreeMap<>();
    for (int slot = 0; slot < SlotOwners.SLOTS; slot++) {
      owned.merge(owners.of(slot), 1, Integer::sum);
    }
    double sum = 0;
    for (MapChange.Depart depart : departs) {
      sum += (double) reports.work(depart.from()) / owned.getOrDefault(depart.from(), 1);
    }
    return sum;
  }

  /** Returns whether a wave has just ended; the next one then needs a new plan. */
  private boolean followWave(ClusterMap map) {
    boolean hasEnded = waves.follow(map, now);
    if (hasEnded) {
      moveWindow.waveTook(waves.lastNanos());
    }
    return hasEnded;
  }

  /**
   * The map has changed. While only slots have moved, what was planned still holds, and those that
   * are to set out need not wait for the next tick.
   */
  public void onMap(ClusterMap map) {
    if (!leads()) {
      return;
    }
    boolean onlySlots =
        planned != null && map.hasSamePlaces(planned) && map.ring().equals(planned.ring());
    boolean room = map.moves().size() <= limits().slotMoves() / 2;
    // A plan is also empty when no more slots may leave their groups at a time.
    boolean arrivals = onlySlots && 2 * map.moves().size() < planned.moves().size();
    now = clock.monotonicNanos();
    boolean needsPlan =
        reports.showClients()
            ? followWave(map) || ready.isEmpty() && waves.isDue(now) && !settled
            : ready.isEmpty() && (!settled || arrivals) && room;
    if (!onlySlots || needsPlan) {
      tick();
    } else {
      startMoves();
      answer(map);
    }
  }

  private void look(ClusterMap map) {
    deadSince.keySet().removeIf(id -> map.node(id) == null);
    emptySince.keySet().removeIf(id -> map.group(id) == null);
    BitSet holders = new BitSet();
    map.groups().forEach(group -> group.replicas().forEach(each -> holders.set(each.node())));
    for (NodeInfo node : map.nodes()) {
      if (node.id() == self || alive.test(node.id())) {
        settled &= deadSince.remove(node.id()) == null;
      } else {
        deadSince.putIfAbsent(node.id(), now);
      }
      if (node.isActive() || holders.get(node.id())) {
        drained.remove(node.id());
      } else if (drained.add(node.id())) {
        log.info("node {} has no replicas left: it can be stopped and removed", node.id());
      }
    }
    for (GroupInfo group : map.groups()) {
      boolean empty = group.isLeaving() && map.slots().count(group.id()) == 0;
      if (!empty) {
        emptySince.remove(group.id());
      } else {
        emptySince.putIfAbsent(group.id(), now);
      }
    }
    if (!emptySince.isEmpty() && !map.groups().stream().allMatch(this::hasMajority)) {
      // It may hold a part of a transaction, and must ask the others for its end when it is back.
      emptySince.replaceAll((group, since) -> now);
    }
  }

  private boolean hasMajority(GroupInfo group) {
    int surplus = 0;
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      if (replica.role() != GroupInfo.Role.JOINING) {
        surplus +=
            replica.node() == GroupInfo.ReplicaInfo.NOWHERE || deadSince.containsKey(replica.node())
                ? -1
                : 1;
      }
    }
    return surplus > 0;
  }

  private long deadMillis(int node) {
    Long since = deadSince.get(node);
    return since == null ? 0 : Math.max(1, (now - since) / MILLI);
  }

  private int probableLeader(int group, ClusterMap map) {
    int known = around.leader(group);
    if (known != 0) {
      return known;
    }
    // Of groups that are not held here: they are led where they should be if that node lives.
    int first = map.group(group).replicas().getFirst().node();
    return deadMillis(first) == 0 ? first : 0;
  }

  private Load load(ClusterMap map) {
    return new Load() {
      @Override
      public int leader(int group) {
        return probableLeader(group, map);
      }

      @Override
      public long bytes(int group) {
        return reports.bytes(group);
      }

      @Override
      public SortedMap<Integer, Integer> gathered() {
        return gathered.targets(map, now);
      }

      @Override
      public @Nullable LoadReport report(int node) {
        return reports.of(node);
      }

      @Override
      public boolean awaitsReport(int node) {
        return reports.isAwaited(node);
      }

      @Override
      public long overloadMillis(int group) {
        return timers.overloadMillis(group);
      }

      @Override
      public long restMillis() {
        return timers.restMillis();
      }

      @Override
      public Sizing.Past past() {
        return sizings.past(now / MILLI);
      }

      @Override
      public String wantedZone() {
        return zones.wantedZone();
      }

      @Override
      public long emptyMillis(int group) {
        Long since = emptySince.get(group);
        long millis = since == null ? 0 : (now - since) / MILLI;
        if (millis == 0 || (millis < LATE_REPLY_MILLIS && reports.hasLateReplies(group))) {
          return 0;
        }
        return around.archive().needsLogOfGroupEmptyFor(millis) ? 0 : millis;
      }
    };
  }

  /** A slot has arrived, for which so many bytes were sent; it may be said more than once. */
  public void arrived(SlotMove move, long bytes, int keys) {
    if (leads() && arrived.add(move.id() << 14 | move.slot())) {
      rebalanceProgress.arrived(bytes, keys);
      moveWindow.arrived();
      if (arrived.size() > 100_000) {
        arrived.pollFirst();
      }
    }
  }

  /** Somebody asks something; he is answered now or later, once. */
  public void ask(AdminRequest request, Consumer<AdminReply> answer) {
    now = clock.monotonicNanos();
    ClusterMap map = around.map();
    if (!leads()) {
      answer.accept(new AdminReply(request.id(), Status.NOT_LEADER, leader(), ""));
      return;
    }
    if (map.groups().isEmpty()) {
      // The first map is not committed yet, so there is nothing to judge by: the router asks again.
      answer.accept(new AdminReply(request.id(), Status.NOT_LEADER, 0, ""));
      return;
    }
    List<String> words = request.words();
    AdminOutcome adminOutcome;
    UpgradeStatus upgrade = UpgradeStatus.of(map, around.members());
    if (words.equals(List.of("UPGRADE", "STATUS"))) {
      adminOutcome = AdminOutcome.told(upgrade.text());
    } else if (words.equals(List.of("MIGRATE", "STATUS"))) {
      adminOutcome = AdminOutcome.told(rebalanceProgress.migrations(map));
    } else if (words.size() == 2 && words.getLast().equals("STATUS")) {
      String placement = status.text(map, this::deadMillis, silentZones.count(), now);
      adminOutcome = AdminOutcome.told(rebalanceProgress.text(map) + placement);
    } else if (SlotUsage.isReport(words)) {
      adminOutcome = pins.report(words, map.ring().pins());
    } else if (GatherRequest.is(words)) {
      adminOutcome = gather(words, map);
    } else if (ZoneUsage.isReport(words)) {
      adminOutcome = reportZone(words, map);
    } else if (waiting.size() >= WAITING_MAX) {
      adminOutcome = AdminOutcome.refused("too many changes are in progress; try again");
    } else {
      AdminRequests requests =
          new AdminRequests(map, this::deadMillis, load(map), around::leader, upgrade, pins);
      boolean ofUsers = words.equals(AdminRequest.CHANGE_USERS);
      adminOutcome = ofUsers ? requests.judge(request.users()) : requests.judge(words);
      log.info(
          "requested {}: {}",
          String.join(" ", words) + (ofUsers ? " " + request.users().names() : ""),
          adminOutcome.refusal() == null ? "granted" : adminOutcome.refusal());
    }
    if (adminOutcome.refusal() != null) {
      answer.accept(new AdminReply(request.id(), Status.REFUSED, self, adminOutcome.refusal()));
    } else if (adminOutcome.shown().test(map)) {
      answer.accept(new AdminReply(request.id(), Status.DONE, self, adminOutcome.text()));
    } else {
      adminOutcome.changes().forEach(around::request);
      waiting.add(new Waiting(request.id(), adminOutcome, answer, now + ANSWER_NANOS));
    }
  }

  private AdminOutcome gather(List<String> words, ClusterMap map) {
    GatherRequest request;
    try {
      request = GatherRequest.of(words);
    } catch (IllegalArgumentException malformed) {
      return AdminOutcome.refused("malformed set of slots");
    }
    GroupInfo target = gathered.target(request, map);
    if (!GatheredSlots.fit(request.slots(), target, map, load(map))) {
      return AdminOutcome.refused("the nodes of one group have no room for these slots");
    }
    if (gathered.add(request.slots(), target.id(), now)) {
      int count = request.slots().cardinality();
      status.decided("gather " + count + " slots, because a router cannot run their script", now);
      plan(map);
    }
    return AdminOutcome.told("");
  }

  private AdminOutcome reportZone(List<String> words, ClusterMap map) {
    try {
      zones.add(ZoneUsage.fromReport(words), map);
      return AdminOutcome.told("");
    } catch (IllegalArgumentException malformed) {
      return AdminOutcome.refused("malformed usage report");
    }
  }

  private void answer(ClusterMap map) {
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting one = all.next();
      if (one.adminOutcome.shown().test(map)) {
        all.remove();
        one.answer.accept(new AdminReply(one.id, Status.DONE, self, one.adminOutcome.text()));
      } else if (now > one.until) {
        all.remove();
        one.answer.accept(new AdminReply(one.id, Status.UNSETTLED, 0, ""));
      }
    }
  }

  /** Leadership is lost: what was asked may come into force or may not. */
  private void giveUp() {
    for (Waiting one : waiting) {
      one.answer.accept(new AdminReply(one.id, Status.UNSETTLED, leader(), ""));
    }
    waiting.clear();
  }
}
