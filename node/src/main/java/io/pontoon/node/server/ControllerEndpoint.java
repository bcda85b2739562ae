package io.pontoon.node.server;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.JoinRequest;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.controller.Controller;
import io.pontoon.node.lane.SlotMessages;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.LoadReport;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Where others reach the {@link Controller}: users through their routers, nodes that want to join,
 * and leaders of groups whose slots have arrived. Reading is done on event loops, joins on the
 * thread of the node's files, and the rest on the controller's thread.
 */
final class ControllerEndpoint {
  private static final long TICK_NANOS = 250_000_000;
  private static final long DEPART_NANOS = 50_000_000;

  private final Controller controller;
  private final Controller.Environment around;
  private final Scheduler thread;
  private final Scheduler files;
  private final AtomicBoolean mapWaits = new AtomicBoolean();
  private final Predicate<NodeInfo> there;
  private final Supplier<LoadReport> report;
  private boolean departing;
  private volatile boolean stopped;

  /**
   * {@code there}: whether a node of the map is at work on the data directory that it has there.
   * {@code report}: builds that of this node, on {@code thread}.
   */
  ControllerEndpoint(
      Controller controller,
      Controller.Environment around,
      Scheduler thread,
      Scheduler files,
      Predicate<NodeInfo> there,
      Supplier<LoadReport> report) {
    this.report = report;
    this.controller = controller;
    this.around = around;
    this.thread = thread;
    this.files = files;
    this.there = there;
  }

  void start() {
    thread.execute(this::tick);
  }

  private void tick() {
    if (!stopped) {
      thread.schedule(this::tick, TICK_NANOS); // first, so that a failed plan is not the last
      controller.tick();
      departSoon();
    }
  }

  private void departSoon() {
    if (!departing && controller.hasWaitingMoves()) {
      departing = true;
      thread.schedule(this::depart, DEPART_NANOS);
    }
  }

  private void depart() {
    departing = false;
    if (!stopped) {
      controller.startMoves();
      departSoon();
    }
  }

  void stop() {
    stopped = true;
  }

  /** The map has changed; on the files' thread. The controller sees only the newest of many. */
  void onMap() {
    if (mapWaits.compareAndSet(false, true)) {
      thread.execute(this::followMap);
    }
  }

  private void followMap() {
    mapWaits.set(false);
    if (!stopped) {
      controller.onMap(around.map());
      departSoon();
    }
  }

  /** Whether frames of this kind are for here. */
  static boolean takes(byte kind) {
    return kind == Frame.CHANGE
        || kind == Frame.JOIN
        || kind == Frame.SLOT_ARRIVED
        || kind == Frame.LOAD_REQUEST
        || kind == Frame.LOAD_REPORT;
  }

  /**
   * @throws IllegalArgumentException when the body is damaged, or its sender may not say so
   */
  void read(PeerChannel from, byte kind, ByteBuf body) {
    boolean fromNode = from.hello().role() == Hello.Role.NODE;
    if (fromNode == (kind == Frame.CHANGE)) {
      throw new IllegalArgumentException("a frame of kind " + kind + " from " + from);
    }
    switch (kind) {
      case Frame.CHANGE -> {
        AdminRequest request = Frame.message(AdminRequest.class, body);
        thread.execute(() ->
            controller.ask(
                request, reply -> from.send(Frame.of(from.alloc(), Frame.CHANGE_REPLY, reply))));
      }
      case Frame.JOIN -> {
        JoinRequest request = Frame.message(JoinRequest.class, body);
        files.execute(() -> join(from, request));
      }
      case Frame.LOAD_REQUEST -> thread.execute(() -> answerPoll(from));
      case Frame.LOAD_REPORT -> {
        LoadReport told = Frame.message(LoadReport.class, body);
        thread.execute(() -> onReport(from.hello(), told));
      }
      default -> {
        SlotMessages.Arrived said = Frame.message(SlotMessages.Arrived.class, body);
        arrived(said.move(), said.bytes(), said.keys());
      }
    }
  }

  private void answerPoll(PeerChannel controllerNode) {
    if (!stopped && controllerNode.isWritable()) {
      controllerNode.send(Frame.of(controllerNode.alloc(), Frame.LOAD_REPORT, report.get()));
    }
  }

  private void onReport(Hello from, LoadReport told) {
    NodeInfo node = around.map().node((int) from.id());
    if (node != null && (node.store() == NodeInfo.UNKNOWN || node.store() == from.store())) {
      controller.onReport(node.id(), told);
    }
  }

  /** A slot has arrived. Any thread. */
  void arrived(SlotMove move, long bytes, int keys) {
    around.request(new MapChange.Arrived(move));
    thread.execute(() -> controller.arrived(move, bytes, keys));
  }

  private void join(PeerChannel from, JoinRequest request) {
    ClusterMap map = around.map();
    if (map.groups().isEmpty() || stopped) {
      return; // it is on its way in itself
    }
    Hello hello = from.hello();
    String refusal = refusal(map, hello, request);
    if (refusal != null) {
      IdentityMessages.JoinRefused refused = new IdentityMessages.JoinRefused(refusal);
      from.send(Frame.of(from.alloc(), Frame.JOIN_REFUSED, refused));
      return;
    }
    around.tell(from);
    around.request(
        new MapChange.Joined(
            (int) hello.id(),
            request.host(),
            request.port(),
            request.clients(),
            request.zone(),
            hello.store()));
  }

  /** Why this node may not join; null when it may. */
  private String refusal(ClusterMap map, Hello hello, JoinRequest request) {
    if (request.clusterId() != 0
        && map.clusterId() != 0
        && request.clusterId() != map.clusterId()) {
      return "its data directory belongs to another cluster of this name";
    }
    NodeInfo known = map.node((int) hello.id());
    if (known != null && known.store() != hello.store() && there.test(known)) {
      return "node "
          + known.id()
          + " already exists, at "
          + HostPort.text(known.host(), known.port())
          + "; give this one another node.id";
    }
    for (NodeInfo node : map.nodes()) {
      if (node.id() != hello.id()
          && node.port() == request.port()
          && node.host().equals(request.host())) {
        return "its address "
            + HostPort.text(request.host(), request.port())
            + " is that of node "
            + node.id();
      }
    }
    return null;
  }
}
