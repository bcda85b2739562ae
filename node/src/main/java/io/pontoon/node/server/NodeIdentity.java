package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.MapRequest;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.server.directory.CurrentMap;
import io.pontoon.node.server.directory.DuplicateRuns;
import io.pontoon.node.server.directory.DuplicateRuns.Verdict;
import io.pontoon.node.server.directory.Fork;
import io.pontoon.node.server.directory.IdentityVotes;
import io.pontoon.node.server.directory.KnownDirectories;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.server.directory.OldCopyCheck;
import io.pontoon.node.server.directory.PendingMapUpdates;
import io.pontoon.node.server.directory.Refill;
import io.pontoon.node.server.directory.Relocations;
import io.pontoon.node.server.directory.RunHistory.Mark;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who is who: which data directory each node is, and whether this one may take part under its
 * node's name.
 *
 * <p>A replica that has forgotten its votes must not vote again under its old name (thesis 3.8). So
 * a new data directory holds nothing until it is a <em>member</em>: either the others have noted it
 * as the first of its node ({@link IdentityVotes}), or, when they know another one, the meta group
 * has put it in that one's place, which gives it replicas with new ids. Once a member, always a
 * member: later starts ask nobody. What the map says counts more than what has been noted. What is
 * said to other nodes, and when, stands in {@link IdentityMessages}.
 *
 * <p>Everything is done on the thread of the node's files, since what is answered must be on disk
 * first; {@link #isListenedTo} on any.
 */
final class NodeIdentity implements NodeMessageHandler {
  private static final Logger log = LoggerFactory.getLogger(NodeIdentity.class);
  private static final long PERIOD_NANOS = 1_000_000_000;
  static final String REMOVED = " has been removed from the cluster; to let it join again, ";

  private final String cluster;
  private final int self;
  private final NodeFiles files;
  private final CurrentMap maps;
  private final ClientPorts clients;
  private final Clock clock;
  private final Scheduler thread;
  private final Consumer<Exception> fatal;
  private final long store;
  private final IdentityVotes identityVotes;
  private final NotedStores noted;
  private final PendingMapUpdates pendingMapUpdates;
  private final ConnectedNodes connectedNodes = new ConnectedNodes();
  private final DuplicateRuns runs = new DuplicateRuns();
  private final RepeatedRefusal repeatedRefusal = new RepeatedRefusal();
  private final IdentityMessages frames;
  private final MapFeed feed;
  private final KnownDirectories known = new KnownDirectories();
  private Lanes lanes;
  private ControllerEndpoint controllerEndpoint;
  private Relocations relocations;
  private GroupStanding standing;
  private OldCopyCheck oldCopies;
  private Refill refill;
  private ClusterMap announced;
  private long lost = NodeInfo.UNKNOWN;
  private final boolean isSoleFounder;
  private volatile boolean awaitsSearch;

  /** Whether a member of a running cluster has connected while this node had no map. */
  private boolean knowsOfCluster;

  private boolean toldInUse;
  private boolean started;
  private volatile boolean member;
  private volatile boolean stopped;

  /**
   * @param founders the nodes that the settings name as the first ones; none if this node joins
   * @param searches whether a {@link ClusterSearch} must end before an empty directory may found
   * @throws IOException when this directory is not its node any more
   */
  NodeIdentity(
      String cluster,
      int self,
      List<NodeInfo> founders,
      boolean searches,
      NodeFiles files,
      NodeFiles.Identity identity,
      CurrentMap maps,
      ClientPorts clients,
      Clock clock,
      Scheduler thread,
      Consumer<Exception> fatal)
      throws IOException {
    this.cluster = cluster;
    this.self = self;
    this.files = files;
    this.maps = maps;
    this.clients = clients;
    this.clock = clock;
    this.thread = thread;
    this.fatal = fatal;
    this.store = identity.store();
    this.member = identity.member();
    this.noted = new NotedStores(files);
    this.announced = maps.map();
    this.pendingMapUpdates = new PendingMapUpdates(maps, this::request);
    // The stored map may have more nodes, whose majority need not overlap that of the founders.
    List<Integer> voters = founders.stream().map(NodeInfo::id).toList();
    this.identityVotes = new IdentityVotes(voters.stream().filter(id -> id != self).toList());
    this.isSoleFounder = voters.size() == 1;
    this.awaitsSearch = searches && !member && maps.agreedEpoch() == 0;
    if (!voters.contains(self) || maps.map().node(self) == null) {
      identityVotes.taken(); // only the map can take in who was not there when all began
    }
    this.frames = new IdentityMessages(this, thread);
    this.feed = new MapFeed(self, maps, thread, this::isMember);
    learnStores();
    long agreed = storeInMap(self);
    if (member && agreed != NodeInfo.UNKNOWN && agreed != store) {
      throw replaced();
    }
    if (!member && agreed != NodeInfo.UNKNOWN && agreed != store) {
      identityVotes.taken();
      lost = agreed;
    }
    if (!member && (agreed == store || isElected())) {
      becomeMember();
    }
  }

  /**
   * Whether the founders' votes make this directory a member. A sole founder needs no vote, and so
   * must not admit itself to a cluster that has other nodes.
   */
  private boolean isElected() {
    return identityVotes.isComplete()
        && storeInMap(self) == NodeInfo.UNKNOWN
        && !awaitsSearch
        && !(knowsOfCluster && maps.agreedEpoch() == 0)
        && !(isSoleFounder && maps.map().nodes().size() > 1);
  }

  boolean awaitsSearch() {
    return awaitsSearch;
  }

  /** The {@link ClusterSearch} has fetched a map, or has found no cluster. */
  void onSearchEnded() {
    awaitsSearch = false;
    if (isElected()) {
      admit();
    }
  }

  boolean isStopped() {
    return stopped;
  }

  private IOException replaced() {
    return new IOException(
        "another data directory has replaced this one as node "
            + self
            + "; to use this one again, "
            + files.wayOut());
  }

  long store() {
    return store;
  }

  /** Whether this node may hold replicas. Any thread. */
  boolean isMember() {
    return member;
  }

  /** How many of this node's replicas have no vote yet. Any thread. */
  long joining() {
    long joining = 0;
    for (GroupInfo group : maps.map().groups()) {
      GroupInfo.ReplicaInfo here = group.replicaOn(self);
      joining += here != null && here.role() == GroupInfo.Role.JOINING ? 1 : 0;
    }
    return joining;
  }

  /** Whether this node is at work on the data directory that the map has of it. */
  boolean isThere(NodeInfo node) {
    return connectedNodes.isThere(node.id(), node.store(), clock.monotonicNanos());
  }

  IdentityVotes votes() {
    return identityVotes;
  }

  MapFeed feed() {
    return feed;
  }

  ControllerEndpoint controllerEndpoint() {
    return controllerEndpoint;
  }

  /** Sets what recognizes and refills an old copy of this directory; before the lanes are made. */
  void guardWith(OldCopyCheck check, Refill replicas) {
    oldCopies = check;
    refill = replicas;
  }

  OldCopyCheck oldCopies() {
    return oldCopies;
  }

  Refill refill() {
    return refill;
  }

  @Override
  public Quarantine quarantine() {
    return refill.quarantine();
  }

  Relocations relocations() {
    return relocations;
  }

  GroupStanding standing() {
    return standing;
  }

  /** Sets the receivers of frames, before the first connection. */
  void attach(Lanes all, ControllerEndpoint endpoint, GroupStanding groups, Relocations addresses) {
    lanes = all;
    standing = groups;
    controllerEndpoint = endpoint;
    relocations = addresses;
  }

  /** Begins to speak to the others, once the lanes have their first map. */
  void start() {
    thread.execute(this::begin);
  }

  private void begin() {
    started = true;
    if (!member && !isSoleFounder) {
      log.info(
          "node {} has a new data directory: waiting until {} other nodes have registered it",
          self,
          identityVotes.missing());
    }
    tick();
  }

  void stop() {
    stopped = true;
  }

  private void stop(IOException why) {
    stopped = true;
    fatal.accept(why);
  }

  private void tick() {
    if (stopped) {
      return;
    }
    announce();
    askToRejoin();
    try {
      oldCopies.savePeers();
    } catch (IOException failed) {
      stop(failed);
    }
    if (member) {
      pendingMapUpdates.heard(self, store, clients);
      relocations.tell();
    } else if (lost != NodeInfo.UNKNOWN) {
      relocations.tellAsHints();
    }
    thread.schedule(this::tick, PERIOD_NANOS);
  }

  private void announce() {
    announced = maps.map();
    lanes.sendAll(Frame.ANNOUNCE, announcement(ownMark(), List.of()));
  }

  private byte[] announcement(List<Mark> own, List<Mark> yours) {
    return announcement(own, yours, false);
  }

  private byte[] announcement(List<Mark> own, List<Mark> yours, boolean duplicate) {
    return MessageCodec.encode(
        new IdentityMessages.Announce(member, maps.agreedEpoch(), clients, own, yours, duplicate));
  }

  /** A new mark replaces a peer's proof of an old copy, so the quarantine must be stored first. */
  private List<Mark> ownMark() {
    refill.save();
    return member && refill.isSaved() ? oldCopies.own() : List.of();
  }

  /**
   * Returns false if the sender is a second process of its node.
   *
   * @param checked the peer has just returned this node's mark, and gets the new one at once
   */
  boolean onMarks(PeerChannel from, List<Mark> theirs, boolean checked) {
    for (Mark mark : theirs) {
      if (mark.node() == from.hello().id() && mark.store() == expected(mark.node())) {
        Verdict verdict = runs.heard(mark.node(), mark.runId(), clock.monotonicNanos());
        if (verdict == Verdict.NEW) {
          // An original that was paused has kept its connections, and so has missed this mark.
          List<Mark> stored = oldCopies.of(mark.node());
          IdentityMessages.send(from, Frame.ANNOUNCE, announcement(List.of(), stored));
        } else if (verdict == Verdict.CONTESTED) {
          return false;
        } else if (verdict == Verdict.DUPLICATE) {
          log.warn("{} must stop: another process runs as node {}", from, mark.node());
          IdentityMessages.send(from, Frame.ANNOUNCE, announcement(List.of(), List.of(), true));
          return false;
        }
        oldCopies.remember(mark);
      }
    }
    if (checked && !stopped) {
      IdentityMessages.send(from, Frame.ANNOUNCE, announcement(ownMark(), List.of()));
    }
    return true;
  }

  boolean isDoubled(PeerChannel node) {
    return runs.isDoubled((int) node.hello().id(), clock.monotonicNanos());
  }

  void onDuplicate(PeerChannel from) {
    if (isListenedTo(from)) {
      stop(Fork.duplicateError(self, from.hello().id()));
    }
  }

  private void askToRejoin() {
    if (!member && lost != NodeInfo.UNKNOWN) {
      lanes.sendAll(Frame.REJOIN, MessageCodec.encode(new IdentityMessages.Rejoin(lost)));
    }
  }

  /**
   * What the map says of a node's data directory; {@link NodeInfo#UNKNOWN} when it says nothing.
   */
  private long storeInMap(int node) {
    NodeInfo info = maps.map().node(node);
    return info == null ? NodeInfo.UNKNOWN : info.store();
  }

  private long expected(int node) {
    long agreed = storeInMap(node);
    return agreed != NodeInfo.UNKNOWN ? agreed : noted.of(node);
  }

  private void learnStores() {
    known.learn(maps.map().nodes(), this::expected);
  }

  @Override
  public boolean isListenedTo(PeerChannel node) {
    return known.isListenedTo(node);
  }

  @Override
  public void onUp(PeerChannel node) {
    Hello hello = node.hello();
    if (hello.role() == Hello.Role.NODE) {
      List<Mark> theirs = oldCopies.of((int) hello.id());
      IdentityMessages.send(node, Frame.ANNOUNCE, announcement(List.of(), theirs));
      thread.execute(() -> connectedNodes.up(hello, clock.monotonicNanos()));
    } else {
      feed.onRouterUp(node);
    }
  }

  @Override
  public void onDown(PeerChannel node) {
    Hello hello = node.hello();
    if (hello.role() == Hello.Role.NODE) {
      thread.execute(() -> {
        if (connectedNodes.down(hello) && hello.store() == expected((int) hello.id())) {
          runs.gone((int) hello.id());
        }
      });
    } else {
      feed.onRouterDown(node);
    }
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    frames.read(from, kind, body);
  }

  @Override
  public void toSelf(byte kind, int group, ByteBuf body) {
    lanes.toSelf(kind, group, body);
  }

  @Override
  public void arrived(SlotMove move, long bytes, int keys) {
    controllerEndpoint.arrived(move, bytes, keys);
  }

  @Override
  public void request(MapChange change) {
    lanes.request(change);
  }

  /** Those who were asked say why this node may not join. */
  void onJoinRefused(String why) {
    if (stopped || maps.map().node(self) != null) {
      return;
    }
    String text = "node " + self + " may not join cluster " + cluster + ": " + why;
    if (repeatedRefusal.isFinal(text, clock.monotonicNanos())) {
      stop(new IOException(text));
    }
  }

  void onAnnounced(PeerChannel from, boolean asMember, long epoch, ClientPorts takesClients) {
    Hello hello = from.hello();
    if (hello.id() == self) {
      return;
    }
    if (maps.map().node((int) hello.id()) == null) {
      if (!member && maps.agreedEpoch() == 0 && asMember && epoch > 0) {
        knowsOfCluster = true; // The sender has joined after the founders, and holds the map.
        feed.onEpoch(from, epoch);
      }
      tellMap(from); // it was removed, and may not have heard of it
      return;
    }
    int node = (int) hello.id();
    connectedNodes.heard(hello, clock.monotonicNanos());
    if (asMember) {
      if (storeInMap(node) == NodeInfo.UNKNOWN) {
        note(node, hello.store()); // only one can ever say so, whoever was noted before
      }
      pendingMapUpdates.heard(node, hello.store(), takesClients);
    } else if (storeInMap(node) != hello.store()) {
      // Whom the map knows becomes a member by the map: with the one before it, it would go under
      // the names of another's replicas.
      if (expected(node) != NodeInfo.UNKNOWN || note(node, hello.store())) {
        answerNoted(from);
      }
    }
    feed.onEpoch(from, epoch);
  }

  void tellMap(PeerChannel to) {
    feed.answer(to, MapRequest.WHOLE);
  }

  /** Returns whether it is on disk, without which nothing may be answered; it is asked again. */
  private boolean note(int node, long theirs) {
    if (noted.of(node) == theirs) {
      return true;
    }
    try {
      boolean written = noted.note(node, theirs);
      learnStores();
      return written;
    } catch (IOException failed) {
      stop(failed);
      return false;
    }
  }

  private void answerNoted(PeerChannel to) {
    int node = (int) to.hello().id();
    long theirs = expected(node);
    if (!stopped) {
      boolean inUse =
          theirs != to.hello().store()
              && connectedNodes.isThere(node, theirs, clock.monotonicNanos());
      to.send(Frame.of(to.alloc(), Frame.NOTED, new IdentityMessages.Noted(theirs, inUse)));
    }
  }

  void onNoted(int peer, long theirs, boolean inUse) {
    if (member || !started) {
      return; // the next announcement is answered again
    }
    if (theirs == store) {
      identityVotes.noted(peer);
      if (isElected()) {
        admit();
      }
    } else {
      onTaken(theirs);
      if (inUse && !toldInUse) {
        toldInUse = true;
        log.warn(
            "node {} is running with another data directory: waiting until that process stops",
            self);
      }
    }
  }

  /** Another directory has been this node, and whatever that one promised is not known here. */
  private void onTaken(long theirs) {
    identityVotes.taken();
    if (lost == NodeInfo.UNKNOWN) {
      log.warn(
          "node {} has a new, empty data directory. It does not vote, and asks to rejoin with new"
              + " replicas",
          self);
    }
    if (lost != theirs) {
      lost = theirs;
      askToRejoin();
    }
  }

  void onRejoin(PeerChannel from, long given) {
    Hello hello = from.hello();
    int node = (int) hello.id();
    if (hello.id() == self || maps.map().node(node) == null) {
      return;
    }
    long theirs = expected(node);
    // One that was wiped before all had noted it is noted here by its new directory perhaps, and
    // elsewhere by the one that it lost.
    boolean known = theirs == given || theirs == hello.store();
    if (known && !connectedNodes.isThere(node, given, clock.monotonicNanos())) {
      lanes.request(new MapChange.Rejoin(node, given, hello.store()));
    } else if (theirs != hello.store()) {
      answerNoted(from);
    }
  }

  /** The map has changed, and is on disk. */
  void onMapChanged(ClusterMap map) {
    learnStores();
    long agreed = storeInMap(self);
    if (map.node(self) == null) {
      identityVotes.taken(); // only the map can take it in now
      if (member) {
        stop(new IOException("node " + self + REMOVED + files.wayOut()));
        return;
      }
    }
    if (agreed != NodeInfo.UNKNOWN && agreed != store) {
      if (member) {
        stop(replaced());
        return;
      }
      onTaken(agreed);
    }
    if (!member && agreed == store) {
      admit();
    } else {
      lanes.mapChanged(map, member);
    }
    pendingMapUpdates.tell();
    // This reaches a node that is cut off from the meta group's leader before the next tick does.
    if (Neighbors.isMesh(map) && !map.hasSamePlaces(announced)) {
      announce();
    }
  }

  private void admit() {
    if (member || stopped) {
      return;
    }
    try {
      becomeMember();
    } catch (Disk.NoSpaceException full) {
      log.warn("node {} cannot become a member yet: {}", self, full.getMessage());
      thread.schedule(this::admit, PERIOD_NANOS);
      return;
    } catch (IOException failed) {
      stop(failed);
      return;
    }
    if (lost == NodeInfo.UNKNOWN) {
      log.info("node {} is registered with the other nodes", self);
    } else {
      log.info("node {} has rejoined: its new replicas are catching up", self);
    }
    lanes.mapChanged(maps.map(), true);
    announce();
  }

  /** On disk first: from here on this directory may have votes to remember. */
  private void becomeMember() throws IOException {
    files.save(new NodeFiles.Identity(cluster, self, store, true));
    member = true;
  }
}
