package io.pontoon.router.sentinel;

import io.pontoon.common.membership.Member;
import io.pontoon.router.sentinel.Report.Role;
import io.pontoon.router.sentinel.SentinelView.Watched;
import io.pontoon.router.sentinel.ServedRouter.Reach;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the master. When no router that can serve claims that role, the oldest one claims it with
 * a higher epoch, and the highest epoch wins. So a master that returns becomes a replica. Every
 * router serves all keys, so two masters do no harm, and there is no election.
 *
 * <p>Has no thread, clock or socket; {@link #update} is called several times a second.
 */
@NullMarked
final class MasterChoice {
  /** The wait after the first member list, to discover routers that start at the same moment. */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How long a router waits for older routers to claim the master role, and how long it keeps
   * reporting a master that it has lost.
   */
  private static final long VACANCY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** After a router was cut off or paused, gossip needs this long to be accurate again. */
  private static final long TRUST_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Claim(Candidate router, long epoch) {}

  private final Candidate self;
  private final Peers peers;
  private final CutOff cutOff;

  private @Nullable Candidate master;
  private boolean isVacant = true;
  private long epoch;
  private int reached;
  private boolean wasAsked;
  private boolean isStopping;
  private long now;
  private long unsettledAt;
  private long distrustedAt;
  private long filledAt;

  MasterChoice(Candidate self, long now) {
    this.self = self;
    this.peers = new Peers(self);
    this.cutOff = new CutOff(now);
    this.now = now;
    this.unsettledAt = now;
    this.distrustedAt = now;
    this.filledAt = now;
  }

  List<Peer> peers() {
    return peers.all();
  }

  /** Records that a client has queried this Sentinel. */
  void asked() {
    wasAsked = true;
  }

  void stop() {
    isStopping = true;
  }

  boolean isCutOff() {
    return cutOff.holds();
  }

  private boolean canServe() {
    return !isStopping && !cutOff.holds();
  }

  private boolean trustsGossip() {
    return now - distrustedAt >= TRUST_NANOS;
  }

  void update(List<Member> members, Reach reach, long nanos) {
    long pause = nanos - now;
    now = nanos;
    if (pause >= Peer.DOWN_AFTER_NANOS) {
      peers.all().forEach(peer -> peer.excuse(pause));
      cutOff.excuse(pause);
      distrustedAt = now;
    }
    distrustedAt = reach.isMinority() ? now : distrustedAt;
    unsettledAt = reach.hasMemberList() ? unsettledAt : now;
    reached = reach.reached();
    peers.follow(members, trustsGossip(), now);
    cutOff.update(reach, peers.all(), wasAsked, now);
    Candidate chosen = choose();
    isVacant = chosen == null;
    if (chosen != null) {
      master = chosen;
      filledAt = now;
    } else if (!canServe() && now - filledAt >= VACANCY_NANOS) {
      master = null;
    }
  }

  private @Nullable Candidate choose() {
    List<Claim> claims = new ArrayList<>();
    if (claims()) {
      claims.add(new Claim(self, epoch));
    }
    List<Candidate> serving = new ArrayList<>(canServe() ? List.of(self) : List.of());
    long highest = epoch;
    for (Peer peer : peers.all()) {
      Report report = peer.report(now);
      if (report != null && serves(peer)) {
        serving.add(peer.router);
        if (report.role() == Role.MASTER) {
          claims.add(new Claim(peer.router, report.epoch()));
        }
      }
      highest = Math.max(highest, report == null ? 0 : report.epoch());
    }
    Candidate oldest = serving.stream().min(Candidate.OLDEST_FIRST).orElse(null);
    if (!serving.stream().allMatch(Candidate::sendsReports)) {
      // Routers of release 0.4.0 always report the oldest router as the master, so that router must
      // really act as the master when clients connect.
      epoch = highest;
      return !self.equals(oldest) || claims() || mayClaim() ? oldest : null;
    }
    Claim best =
        claims.stream()
            .min(
                Comparator.comparingLong((Claim claim) -> -claim.epoch)
                    .thenComparing(Claim::router, Candidate.OLDEST_FIRST))
            .orElse(null);
    if (best != null) {
      epoch = best.router.equals(self) ? epoch : highest;
      return best.router;
    }
    boolean isOverdue = now - filledAt >= VACANCY_NANOS && now - unsettledAt >= VACANCY_NANOS;
    if (mayClaim() && (self.equals(oldest) || isOverdue)) {
      epoch = highest + 1;
      return self;
    }
    return null;
  }

  private boolean claims() {
    return self.equals(master) && !isVacant && canServe();
  }

  private boolean mayClaim() {
    return canServe()
        && now - unsettledAt >= SETTLE_NANOS
        && peers.all().stream().noneMatch(peer -> peer.isAwaited(now));
  }

  /**
   * Whether the peer can serve clients. The peer's reports are not enough, because they continue
   * while a loop that serves clients hangs. Gossip runs on such a loop, so the peer's gossip state
   * is checked too.
   */
  private boolean serves(Peer peer) {
    Report report = peer.report(now);
    if (report == null || report.role() == Role.DOWN) {
      return false;
    }
    return peer.router.sendsReports()
        ? peer.isUpInGossip() || !trustsGossip()
        : peer.gossip == Member.State.ALIVE || !canServe();
  }

  /**
   * Whether the report connection to this router has ended, as it does when the router's process
   * dies. Also true for an unknown router.
   */
  boolean hasFailed(Candidate router) {
    return peers.all().stream().noneMatch(peer -> peer.router.equals(router) && !peer.hasFailed());
  }

  Report report() {
    Role role = claims() ? Role.MASTER : canServe() ? Role.REPLICA : Role.DOWN;
    return new Report(self.id(), role, epoch, isStopping ? 0 : reached);
  }

  /**
   * The current view; null while no master is known. {@code ownPorts} are this router's Sentinels.
   */
  @Nullable SentinelView view(String name, List<Candidate> ownPorts) {
    Candidate named = master;
    if (named == null) {
      return null;
    }
    List<Watched> replicas = new ArrayList<>();
    List<Watched> sentinels = new ArrayList<>();
    replicas.add(new Watched(self, !canServe()));
    ownPorts.forEach(port -> sentinels.add(new Watched(port, false)));
    for (Peer peer : peers.all()) {
      if (!peer.isAwaited(now)) {
        sentinels.add(new Watched(peer.router, peer.isSilent(now)));
        if (peer.router.sendsReports()) {
          replicas.add(new Watched(peer.router, !serves(peer)));
        }
      }
    }
    replicas.removeIf(replica -> replica.router().clients().equals(named.clients()));
    return new SentinelView(name, self, new Watched(named, isVacant), replicas, sentinels, epoch);
  }
}
