package io.pontoon.common.probe;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.Link;
import io.pontoon.common.protocol.LinkReport.State;
import io.pontoon.common.protocol.Probe;
import io.pontoon.common.topology.Neighbors;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the links of one process, and gathers the reports of the others. Its state belongs to the
 * process's first loop. Public methods may be called on any thread, unless they say otherwise.
 */
@NullMarked
public final class LinkMonitor {
  private static final Logger log = LoggerFactory.getLogger(LinkMonitor.class);
  private static final long TICK_NANOS = 200_000_000;

  /** If a tick is this late, replies may be waiting unread, so no probe times out. */
  private static final long STALL_NANOS = 600_000_000;

  /**
   * Links come up at different times after a start, or after all of them have failed. Their faults
   * are not reported for this long, or leaders would move to the node that happened to be first.
   */
  private static final long SETTLING_NANOS = 3_000_000_000L;

  /** Enough to move a leader, and few enough for a probe to fit into one packet. */
  private static final int RELAYED_MAX = 8;

  /** In a large cluster a node lists only longer links, so that its reports do not grow with it. */
  private static final int SHORT_MICROS = 5_000;

  /** More reports would not change the verdict's sentence. */
  private static final int SHOWN_MAX = 64;

  /** What the monitor needs to know about its process. Called on the first loop. */
  public interface Local {
    /** The nodes to probe now; none before the cluster's version has probes. */
    BitSet nodes(long now);

    /** Whether the node has announced that it is busy with a large command. */
    boolean isPaused(int node, long now);

    /** The nodes that lead data groups, and 0 if some group has no known leader. */
    List<Integer> leaders(long now);

    /** See {@link LinkReport#stranded}. */
    default boolean isStranded(LinkReport own, long now) {
      return false;
    }

    /** A node has replied to a probe. */
    default void onReply(int node, Probe reply, long now) {}
  }

  /** What other threads may read. */
  private record Published(
      LinkReport own,
      LinkView view,
      List<LinkReport> relayable,
      List<Integer> leaders,
      boolean knowsServedRouter) {}

  private final Hello self;
  private final long run;
  private final PeerNetwork network;
  private final IntFunction<PeerTarget> targets;
  private final Scheduler loop;
  private final Clock clock;
  private final List<LoopLag> lags;
  private final TreeMap<Integer, ProbedLink> links = new TreeMap<>();
  private final ReceivedReports received = new ReceivedReports();
  private final ComplaintBudget budget = new ComplaintBudget();
  private final Set<Integer> suspected = new ConcurrentSkipListSet<>();
  private final Set<Integer> broken = new ConcurrentSkipListSet<>();
  private volatile Published published;
  private volatile boolean stopped;
  private @Nullable Running running;

  /**
   * @param run distinguishes the runs of this process
   * @param loops the threads that send and answer probes
   */
  public LinkMonitor(
      Hello self,
      long run,
      PeerNetwork network,
      IntFunction<PeerTarget> targets,
      List<Scheduler> loops,
      Clock clock) {
    this.self = self;
    this.run = run;
    this.network = network;
    this.targets = targets;
    this.loop = loops.getFirst();
    this.clock = clock;
    this.lags = loops.stream().map(each -> new LoopLag(each, clock)).toList();
    LinkReport none = new LinkReport(self.role(), self.id(), 0, 0, false, false, List.of(), 0);
    this.published = new Published(none, LinkView.EMPTY, List.of(), List.of(), false);
  }

  public void start(Local process) {
    lags.forEach(LoopLag::start);
    loop.execute(() -> {
      Running started = new Running(process);
      running = started;
      started.tick();
    });
  }

  /** Stops probing. The connections close at the next tick, if the loop still runs. */
  public void stop() {
    stopped = true;
    lags.forEach(LoopLag::stop);
  }

  public LinkView view() {
    return published.view;
  }

  public LinkReport own() {
    return published.own;
  }

  /** The faults that this process has found, and those that others have reported to it. */
  public List<LinkReport> faults() {
    Published now = published;
    return Stream.concat(Stream.of(now.own.faults()), now.relayable.stream())
        .filter(LinkReport::hasFault)
        .limit(SHOWN_MAX)
        .toList();
  }

  /** The number of this process's faulty links to nodes that gossip shows as alive. */
  public long faultyLinks(List<Member> members) {
    LinkReport own = own();
    return members.stream()
        .filter(node -> node.role() == Hello.Role.NODE && node.state() == Member.State.ALIVE)
        .filter(node -> own.to((int) node.id()).state() != State.GOOD)
        .count();
  }

  /** Reports that another connection to the node is silent. */
  public void suspect(int node) {
    suspected.add(node);
  }

  /** Reports that another connection to the node has broken, or cannot be made. */
  public void onBroken(int node) {
    suspected.add(node);
    broken.add(node);
  }

  /** Whether most nodes may be on the other side of a partition. Only on the first loop. */
  public boolean areMostSilent() {
    return 2 * links.values().stream().filter(ProbedLink::isSilent).count() > links.size();
  }

  /** See {@link ProbedLink#bypass}. Only on the first loop. */
  public @Nullable PeerChannel bypassTo(int node) {
    ProbedLink link = links.get(node);
    return link == null ? null : link.bypass(clock.monotonicNanos());
  }

  /** Wraps the handler of a connection that a node has accepted. */
  public PeerHandler accepting(PeerHandler others) {
    return new ProbeResponder(this, others);
  }

  Probe reply(Hello to, Probe probe) {
    Published now = published;
    List<LinkReport> reports =
        to.role().process() == Hello.Role.NODE ? reportsFor((int) to.id()) : List.of(now.own);
    byte[] padding = new byte[Math.min(probe.padding().length, ProbedLink.PADDING_BYTES)];
    return new Probe(probe.number(), run, reports, now.leaders, now.knowsServedRouter, padding);
  }

  /** This process's report and, from a node, those of the processes that cannot use that node. */
  private List<LinkReport> reportsFor(int node) {
    Published now = published;
    Stream<LinkReport> relayed =
        now.relayable.stream().filter(report -> !report.to(node).state().isUsable());
    return Stream.concat(Stream.of(now.own), relayed.limit(now.own.isOfRouter() ? 0 : RELAYED_MAX))
        .toList();
  }

  void onProbe(Hello from, Probe probe) {
    long now = clock.monotonicNanos();
    loop.execute(() -> {
      if (running != null) {
        running.receive(from.role().process(), from.id(), probe, now);
      }
    });
  }

  /** The work on the first loop. */
  private final class Running implements ProbedLink.Owner {
    private final Local process;
    private long tickedAt = clock.monotonicNanos();
    private long settledAt;

    /** Since when no loop of this process has stalled, so that all probes were answered. */
    private long listeningSince = tickedAt;

    /** Whether the nodes should get the reports without waiting for the next probe. */
    private boolean hasNews;

    Running(Local process) {
      this.process = process;
    }

    void tick() {
      if (stopped) {
        links.values().forEach(ProbedLink::close);
        links.clear();
        return;
      }
      loop.schedule(this::tick, TICK_NANOS);
      long now = clock.monotonicNanos();
      boolean hasStalled = now - tickedAt > STALL_NANOS;
      if (published.leaders.stream().allMatch(node -> own().to(node).state().isUsable())) {
        budget.calmFor(now - tickedAt);
      }
      tickedAt = now;
      if (hasStalled || lags.stream().anyMatch(lag -> lag.isStalled(now))) {
        listeningSince = now;
      }
      follow(process.nodes(now), now);
      links.forEach((node, link) -> {
        if (suspected.remove(node)) {
          link.suspect();
        }
        if (broken.remove(node)) {
          link.renew(now);
        }
        if (hasStalled || process.isPaused(node, now)) {
          link.excuseWait(now);
        }
        link.tick(now, links.size());
      });
      publish(now);
      if (hasNews) {
        hasNews = false;
        links.values().forEach(ProbedLink::push);
      }
    }

    private void follow(BitSet nodes, long now) {
      if (links.isEmpty()) {
        settledAt = now + SETTLING_NANOS;
      }
      for (int node : List.copyOf(links.keySet())) {
        if (!nodes.get(node)) {
          Objects.requireNonNull(links.remove(node)).close();
        }
      }
      nodes.stream().forEach(node -> links.computeIfAbsent(node, this::connect));
    }

    private ProbedLink connect(int node) {
      return new ProbedLink(
          node,
          this,
          clock,
          handler -> network.connect(loop, targets.apply(node), self.ofProbes(), handler));
    }

    private void publish(long now) {
      long lag = lags.stream().mapToLong(LoopLag::nanos).max().orElse(0);
      boolean isSettling = now - settledAt < 0;
      List<Link> found = new ArrayList<>();
      links.forEach((node, link) -> {
        if (isSettling && !link.history().isUsable()) {
          link.history().excuse();
          found.add(new Link(node, State.GOOD, 0));
        } else {
          found.add(link.history().link(node, lag + received.lagNanos(node), now));
        }
      });
      LinkReport own = report(found, lag, false, now);
      own = report(found, lag, process.isStranded(own, now), now);
      List<LinkReport> all = new ArrayList<>(received.all(now));
      all.add(own);
      Set<ReceivedReports.Reporter> lost =
          own.isOfRouter() ? Set.of() : received.lost((int) self.id(), listeningSince, now);
      published =
          new Published(
              own,
              new LinkView(all, lost, received.silent(now)),
              received.relayable(now),
              process.leaders(now),
              received.hasServedRouter());
    }

    private LinkReport report(List<Link> found, long lag, boolean stranded, long now) {
      int lagMicros = Math.clamp(lag / 1_000, 0, Integer.MAX_VALUE);
      LinkReport report =
          new LinkReport(
              self.role(), self.id(), 0, lagMicros, budget.isMuted(now), stranded, found, 0);
      boolean isLong = !report.isOfRouter() && found.size() > Neighbors.MESH_NODES_MAX;
      return isLong ? report.withoutShortLinks(SHORT_MICROS) : report;
    }

    void receive(Hello.Role role, long id, Probe probe, long now) {
      for (LinkReport report : probe.reports()) {
        if (report.role() != self.role() || report.id() != self.id()) {
          boolean isDirect = report.role() == role && report.id() == id;
          hasNews |=
              received.add(report, isDirect, now) && isDirect && self.role() == Hello.Role.NODE;
        }
      }
    }

    @Override
    public Probe probe(int node, long number, int paddingBytes) {
      return new Probe(number, run, reportsFor(node), List.of(), false, new byte[paddingBytes]);
    }

    @Override
    public void onReply(int node, Probe reply, long now) {
      receive(Hello.Role.NODE, node, reply, now);
      process.onReply(node, reply, now);
    }

    @Override
    public void onChange(int node, long now) {
      hasNews = true;
      long usable = links.values().stream().filter(link -> link.history().isUsable()).count();
      ProbedLink link = links.get(node);
      if (link != null && link.history().isUsable()) {
        log.info("the link to node {} works again", node);
        settledAt = usable == 1 && links.size() > 1 ? now + SETTLING_NANOS : settledAt;
        return;
      }
      log.info("the link to node {} does not answer probes", node);
      if (now - settledAt >= 0 && process.leaders(now).contains(node)) {
        budget.strike(now);
      }
      if (usable == 0) {
        budget.refund(now);
      }
      for (ProbedLink each : links.values()) {
        each.suspect(); // The fault may be this host's, and then all links should show it at once.
        if (usable == 0 && links.size() > 1) {
          each.history().excuse();
        }
      }
    }
  }
}
