package io.pontoon.tests.sim.work;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.RollingUpgrade;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.SmallDisks;
import io.pontoon.tests.sim.TierAudit;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.archive.ArchiveWork;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.link.AvailabilityCheck;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.oracle.CommandWork;
import io.pontoon.tests.sim.search.EpisodeWork;
import io.pontoon.tests.sim.search.SearchWork;
import io.pontoon.tests.together.Pipelines;
import io.pontoon.tests.together.Races;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The clients that a world's plan asks for, their run under its faults, and the final checks. */
@NullMarked
public final class WorldClients {
  private static final long MILLI = 1_000_000;

  private final SimWorld world;
  private final Plan plan;
  private final Journal journal;
  private final Workload workload;
  private final SeveralKeysWork severalKeys;
  private final QueueClients queues;
  private final ScanWork scans;
  private final List<SimClient> clients = new ArrayList<>();

  /** The pipelining clients, or null in worlds without them. */
  private final @Nullable PipelineWork pipelines;

  /** The workload near the memory limit, or null in worlds without {@code maxmemory}. */
  private final @Nullable TightMemory memory;

  /** The publishing and subscribing clients, or null unless {@link #addMessages} was called. */
  private @Nullable MessageWork messages;

  /** The archiver's workload, or null unless {@link #addArchive} was called. */
  private @Nullable ArchiveWork archive;

  /** The searching clients, or null in worlds without {@link FaultKind#SEARCH}. */
  private final @Nullable SearchWork search;

  /** The clients that play episodes, or null in worlds without {@link FaultKind#SEARCH}. */
  private final @Nullable EpisodeWork episodes;

  private final CommandCounts episodeCounts = new CommandCounts();

  /**
   * The clients that send generated commands, or null in worlds without expiring keys. Every mixed
   * world has them.
   */
  private final @Nullable CommandWork generated;

  /** The clients that test ACL changes, or null in worlds without {@link FaultKind#USERS}. */
  private @Nullable UserWork users;

  /** The rolling upgrade, or null in worlds without {@link FaultKind#UPGRADE}. */
  private @Nullable RollingUpgrade upgrade;

  /** Whether the final checks of the data have passed. Later checks delete it. */
  private boolean isChecked;

  public WorldClients(SimWorld world) {
    this.world = world;
    this.plan = world.plan();
    this.journal = new Journal(world);
    this.scans = new ScanWork(world);
    this.workload =
        new Workload(
            journal,
            plan.levels() ? new LevelWork(journal, plan.lookers()) : null,
            world.evictions());
    for (int i = 0; i < plan.clients(); i++) {
      add(workload, world.chance().chance(0.3) ? 0.3 : 0, plan.thinkNanos());
    }
    int version = plan.nodeConfig().get(NodeConfig.CLUSTER_VERSION); // 0 means the newest version
    boolean hasModuleTypes = version == 0 || version >= ClusterVersion.MODULE_TYPES;
    if (plan.expiring()) {
      Work expiring = new ExpiringWork(journal);
      for (int i = 0; i < ExpiringWork.CLIENTS; i++) {
        add(expiring, 0.7, 20 * MILLI);
      }
      Work elements = new ElementWork(journal, hasModuleTypes);
      for (int i = 0; i < ElementWork.CLIENTS; i++) {
        add(elements, 0.3, 20 * MILLI);
      }
      add(scans, 0, 20 * MILLI);
    }
    this.severalKeys = new SeveralKeysWork(world, plan.spread(), plan.expiring() && hasModuleTypes);
    clients.addAll(severalKeys.clients());
    this.generated = plan.expiring() && hasModuleTypes ? new CommandWork(world, false) : null;
    this.queues = new QueueClients(world, plan.workers());
    this.pipelines = plan.pipelines() == ConnectionOrder.NONE ? null : new PipelineWork(world);
    this.memory = plan.has(FaultKind.MAXMEMORY) ? new TightMemory(world, workload) : null;
    this.search = plan.has(FaultKind.SEARCH) ? new SearchWork(world) : null;
    this.episodes = search == null ? null : new EpisodeWork(world, episodeCounts, 1_500 * MILLI);
    if (search != null) {
      clients.addAll(search.clients());
    }
    addClientsOfFaults();
    world.aimFaultsAt(this::keysUsedAlone, this::keysUsedTogether);
  }

  private void addClientsOfFaults() {
    if (plan.has(FaultKind.ARCHIVE)) {
      addArchive();
    }
    if (plan.has(FaultKind.MESSAGES)) {
      addMessages();
    }
    if (plan.hasMemoryPressure()) {
      clients.addAll(CacheWork.clients(world));
    }
    if (plan.has(FaultKind.USERS)) {
      users = new UserWork(world);
      clients.addAll(users.clients());
    }
    if (plan.has(FaultKind.UPGRADE)) {
      upgrade = new RollingUpgrade(world);
      clients.add(upgrade.client());
    }
  }

  private void add(Work work, double pipelined, long thinkNanos) {
    clients.add(new SimClient(world, clients.size(), work, pipelined, thinkNanos));
  }

  /** Adds clients that publish, subscribe and cache. Must be called before the run. */
  public void addMessages() {
    messages = new MessageWork(world);
    clients.addAll(messages.clients());
  }

  /** Makes the pipelining clients use this feature in all phases. Must be called before the run. */
  public void concentrateOn(Races.Feature feature) {
    Objects.requireNonNull(pipelines).concentrateOn(feature);
  }

  /**
   * Adds an archiver, and clients whose writes show in each restored point. Must be called before
   * the run.
   */
  public ArchiveWork addArchive() {
    archive = new ArchiveWork(world);
    clients.addAll(archive.clients());
    return archive;
  }

  /** Runs the world to its end, and throws a {@code SimFailure} if a check fails. */
  public void run() {
    world.start();
    world.after(500 * MILLI, () -> everyClient().forEach(SimClient::begin));
    if (pipelines != null) {
      world.after(500 * MILLI, pipelines::start);
      world.at(plan.safetyNanos(), pipelines::stop);
    }
    if (memory != null) {
      world.after(500 * MILLI, memory::start);
    }
    if (generated != null) {
      world.after(500 * MILLI, generated::start);
    }
    if (episodes != null) {
      world.after(500 * MILLI, episodes::start);
    }
    world.nemesis().begin(plan.faults());
    new AvailabilityCheck(world).start();
    if (archive == null) {
      world.until(plan.safetyNanos());
    } else {
      archive.runUntil(plan.safetyNanos());
    }
    world.nemesis().heal();
    new AddressRepair(world).start();
    everyClient().forEach(SimClient::rest);
    check();
    isChecked = true;
    if (memory != null) {
      memory.client().hangUp();
    }
    if (generated != null) {
      everyClient().forEach(SimClient::hangUp);
      generated.finish();
    }
    if (plan.has(FaultKind.SMALL_DISKS)) {
      everyClient().forEach(SimClient::hangUp);
      if (memory != null) {
        memory.letNodesFill();
      }
      new SmallDisks(world, workload).check();
    }
    if (plan.has(FaultKind.TIERING)) {
      everyClient().forEach(SimClient::hangUp);
      new TierAudit(world).checkAfterFlush(workload);
    }
    world.end(everyClient());
  }

  /**
   * Heals a world whose {@link #run} has failed, and compares its data with the acknowledged
   * writes. Throws a {@code SimFailure} if they differ, or if the data cannot be read.
   */
  public void checkDataAfter(SimFailure first) {
    if (isChecked) {
      return;
    }
    world.tolerate(first.kind());
    world.nemesis().heal();
    new AddressRepair(world).start();
    // Clients cannot rest before they have begun.
    world.until(Math.max(world.time(), 500 * MILLI));
    everyClient().forEach(SimClient::rest);
    Aftermath aftermath = new Aftermath(world, clients, journal, workload);
    aftermath.groupsAnswer();
    aftermath.judge(severalKeys);
    aftermath.readAll();
    journal.check();
  }

  private void check() {
    Aftermath aftermath = new Aftermath(world, clients, journal, workload);
    aftermath.groupsAnswer();
    if (archive != null) {
      archive.check();
    }
    aftermath.judge(severalKeys);
    if (search != null) {
      search.check();
    }
    if (episodes != null) {
      episodes.finish();
    }
    if (pipelines != null) {
      pipelines.check();
    }
    if (messages != null) {
      messages.judge();
    }
    if (plan.workers() > 0) {
      QueueAudit audit = new QueueAudit(world, queues);
      audit.workersAreServed();
      audit.nothingIsLost();
    }
    aftermath.replicasAgree();
    aftermath.membersAgree();
    if (users != null) {
      users.check();
    }
    if (upgrade != null) {
      upgrade.check();
    }
    aftermath.readAll();
    world.watch().checkEqual();
    if (plan.has(FaultKind.TIERING)) {
      new TierAudit(world).check();
    }
    journal.check();
    world.requireVerdicts();
    world.coverage().ended();
  }

  /**
   * All clients, including the queue workers. {@link #clients} omits those, since they may stay
   * blocked forever.
   */
  private List<SimClient> everyClient() {
    return Stream.concat(clients.stream(), queues.clients().stream()).toList();
  }

  public CommandCounts commandCounts() {
    CommandCounts all = new CommandCounts();
    all.addAll(episodeCounts);
    if (generated != null) {
      all.addAll(generated.counts());
    }
    return all;
  }

  public SimWorld world() {
    return world;
  }

  public @Nullable SearchWork search() {
    return search;
  }

  public ScanWork scans() {
    return scans;
  }

  public Workload workload() {
    return workload;
  }

  /**
   * The keys of the journal, for faults to target their slots. The suffix that names an element is
   * removed, because it is not part of the key.
   */
  private List<String> keysUsedAlone() {
    return journal.keys().stream().map(key -> key.split(Journal.FIELD, 2)[0]).toList();
  }

  private List<String> keysUsedTogether() {
    List<String> keys = severalKeys.keys();
    if (messages != null) {
      keys = Stream.concat(keys.stream(), MessageWork.KEYS.stream()).toList();
    }
    if (plan.expiring() && keys.isEmpty()) {
      keys = ScanWork.KEYS;
    }
    if (pipelines != null) {
      keys = Stream.concat(keys.stream(), Pipelines.TAGS.stream()).toList();
    }
    if (generated != null) {
      keys = Stream.concat(keys.stream(), CommandWork.KEYS.stream()).toList();
    }
    if (archive != null) {
      keys = Stream.concat(keys.stream(), ArchiveWork.KEYS.stream()).toList();
    }
    if (search != null) {
      keys = Stream.concat(keys.stream(), SearchWork.KEYS.stream()).toList();
    }
    if (memory != null) {
      keys = Stream.concat(keys.stream(), TightMemory.KEYS.stream()).toList();
    }
    return plan.workers() == 0
        ? keys
        : Stream.concat(keys.stream(), QueueKeys.ALL.stream()).toList();
  }

  /** The number of commands that the checks have seen. */
  public long commands() {
    long asked = workload.asked() + severalKeys.carriedOut() + queues.history().size();
    asked += pipelines == null ? 0 : pipelines.history().answered();
    asked += search == null ? 0 : search.queries();
    if (messages == null) {
      return asked;
    }
    // If messages are not one of the planned faults, the world tests only messages, so count
    // nothing else.
    return messages.judged() + (plan.has(FaultKind.MESSAGES) ? asked : 0);
  }
}
