package io.pontoon.tests.sim;

import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;

/** A node or a router: a machine that may be down, and the one life that it may have now. */
public abstract class SimProcess {
  /** How a life ends. */
  public enum End {
    /** The process is killed; its machine says so to whoever is connected. */
    KILLED,
    /** The machine is gone; nobody hears of it before it is back. */
    POWER_CUT
  }

  protected final SimWorld world;
  protected final SimRandom chance;
  private final int index;
  private final String name;
  private int lives;
  private ProcessRun processRun;

  /** How far this machine's wall clock is from the true time, nanoseconds. */
  private long wallOffset;

  /** The highest {@link ClusterVersion} that its build knows. */
  private int knows = ClusterVersion.CURRENT;

  private double rate = 1;
  private boolean dark;

  SimProcess(SimWorld world, int index, String name) {
    this.world = world;
    this.index = index;
    this.name = name;
    this.chance = world.chance().stream(name);
  }

  /** Place among all processes of the world. */
  final int index() {
    return index;
  }

  public final String name() {
    return name;
  }

  public final boolean isUp() {
    return processRun != null;
  }

  /** Whether the machine itself is down, so that nobody answers for it. */
  final boolean isDark() {
    return dark;
  }

  /** Null while it is down. */
  public final ProcessRun processRun() {
    return processRun;
  }

  int knows() {
    return knows;
  }

  /** From its next start on it is of another build. */
  void knows(int version) {
    knows = version;
  }

  /** Becomes a member, and says what its build knows. */
  protected final Membership join(Membership.Setup setup, ProcessRun processRun) {
    if (knows == ClusterVersion.CURRENT) {
      return new SimMembership(setup, processRun.gossip());
    }
    Member self = setup.self();
    Member.About about = self.about();
    Member.About earlier =
        new Member.About(
            about.incarnation(),
            about.zone(),
            about.peerAddress(),
            about.clientAddress(),
            about.adminAddress(),
            "earlier+" + knows);
    return new SimMembership(
        new Membership.Setup(
            Member.self(self.role(), self.id(), earlier, self.mapEpoch(), self.sinceNanos()),
            setup.settings(),
            setup.network(),
            setup.loop(),
            setup.clock(),
            setup.nodes()),
        processRun.gossip());
  }

  final void wallOffset(long nanos) {
    if (processRun != null) {
      processRun.clock().jump(nanos - wallOffset);
    }
    wallOffset = nanos;
  }

  final long wallOffset() {
    return wallOffset;
  }

  final void rate(double changed) {
    rate = changed;
    if (processRun != null) {
      processRun.clock().rate(changed);
    }
  }

  /** A life begins. */
  protected final ProcessRun begin() {
    dark = false;
    // A machine that has just been started begins to count anew, from anywhere.
    long monotonic = chance.nextLong() >> 2;
    long wall = SimWorld.EPOCH_NANOS + world.now() + wallOffset;
    processRun = new ProcessRun(world, this, ++lives, new SimClock(world, rate, monotonic, wall));
    return processRun;
  }

  /** The life ends now, without a word to anybody inside. */
  public final void die(End how) {
    if (processRun == null) {
      return;
    }
    ProcessRun ended = processRun;
    world.say(() -> ended + " ends: " + how);
    world.disruptions().processEnded(world.now(), this instanceof SimNode);
    processRun = null;
    dark = how == End.POWER_CUT;
    ended.end();
    world.network().ended(ended, how);
    buried(ended, how);
  }

  /** Called once its life is over: what is outside of the heap must be freed, disks lose power. */
  protected abstract void buried(ProcessRun ended, End how);

  public abstract void start();

  /** The event loops of its latest run: a node's lanes, or a router's loops. */
  abstract List<SimThread> loops();

  /** A client connects; null when nobody listens. */
  abstract ClientSockets.Socket connect(SimClient client);

  /** After each piece of work on one of its threads. */
  protected void worked(SimThread thread) {}
}
