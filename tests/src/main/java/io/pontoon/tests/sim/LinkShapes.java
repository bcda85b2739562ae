package io.pontoon.tests.sim;

import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.LinkShape;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The {@link LinkShape} of each link and direction: a healthy one, and the faults on top of it. */
@NullMarked
public final class LinkShapes {
  private record Impairment(int link, LinkShape shape) {}

  private final SimWorld world;
  private final int processes;
  private final LinkShape[] healthy;
  private final LinkShape[] current;
  private final List<Impairment> impairments = new ArrayList<>();

  LinkShapes(SimWorld world, int processes) {
    this.world = world;
    this.processes = processes;
    this.healthy = new LinkShape[processes * processes];
    Arrays.fill(healthy, LinkShape.IDEAL);
    this.current = healthy.clone();
  }

  /** Draws the healthy shapes. Routers are in the zones of the first nodes. */
  void draw(SimRandom random) {
    List<String> zones = world.plan().zones();
    for (int from = 0; from < processes; from++) {
      for (int to = 0; to < processes; to++) {
        String here = zones.get(from % zones.size());
        boolean crosses = !here.equals(zones.get(to % zones.size()));
        healthy[from * processes + to] =
            from == to ? LinkShape.IDEAL : LinkShape.healthy(random, crosses);
      }
    }
    System.arraycopy(healthy, 0, current, 0, healthy.length);
  }

  public LinkShape of(SimProcess from, SimProcess to) {
    return current[from.index() * processes + to.index()];
  }

  /** Impairs one direction of a link for a while, or until the network is healed. */
  public void impair(SimProcess from, SimProcess to, LinkShape shape, long nanos) {
    if (from.equals(to)) {
      return;
    }
    Impairment added = new Impairment(from.index() * processes + to.index(), shape);
    impairments.add(added);
    update(added.link);
    world.after(
        nanos,
        () -> {
          if (impairments.remove(added)) {
            update(added.link);
          }
        });
  }

  /** Impairs both directions. */
  public void impairBoth(SimProcess one, SimProcess other, LinkShape shape, long nanos) {
    impair(one, other, shape, nanos);
    impair(other, one, shape, nanos);
  }

  /** Gives a random link, or all links of a host, a random fault in each direction. */
  void strike(Fault fault, SimProcess host, SimProcess peer, SimRandom random) {
    for (SimProcess other : random.chance(0.4) ? world.processes() : List.of(peer)) {
      int directions = 1 + random.below(3);
      if ((directions & 1) != 0) {
        impair(host, other, LinkShape.faulty(random), fault.lasts());
      }
      if ((directions & 2) != 0) {
        impair(other, host, LinkShape.faulty(random), fault.lasts());
      }
    }
  }

  void heal() {
    List<Impairment> ended = List.copyOf(impairments);
    impairments.clear();
    ended.forEach(each -> update(each.link));
  }

  private void update(int link) {
    current[link] =
        impairments.stream()
            .filter(each -> each.link == link)
            .map(Impairment::shape)
            .reduce(healthy[link], LinkShape::and);
    List<SimProcess> all = world.processes();
    world.network().retrySoon(all.get(link / processes), all.get(link % processes));
  }
}
