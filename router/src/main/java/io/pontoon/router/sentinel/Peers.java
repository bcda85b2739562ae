package io.pontoon.router.sentinel;

import io.pontoon.common.membership.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The other routers with a Sentinel port. Dead ones stay, as in Redis's Sentinel, because clients
 * count them.
 */
@NullMarked
final class Peers {
  /**
   * The most dead routers that are listed. Routers that restart at new addresses, as pods do, must
   * not fill the list.
   */
  private static final int GONE_MAX = 16;

  private final Candidate self;
  private final Map<String, Peer> byId = new HashMap<>();
  private List<Peer> current = List.of();

  Peers(Candidate self) {
    this.self = self;
  }

  /** The oldest first, without the earlier runs of restarted routers. */
  List<Peer> all() {
    return current;
  }

  /**
   * Updates the list from gossip.
   *
   * @param trustsGossip false when this router is or was just cut off, and sees all others as dead
   */
  void follow(List<Member> members, boolean trustsGossip, long now) {
    byId.values().forEach(peer -> peer.gossip = Member.State.DEAD);
    for (Member member : members) {
      Candidate.of(member)
          .filter(router -> !router.id().equals(self.id()))
          .ifPresent(router -> follow(router, member.state(), now));
    }
    List<Peer> known = new ArrayList<>(byId.values());
    known.sort(Comparator.comparing(peer -> peer.router, Candidate.OLDEST_FIRST));
    List<Peer> kept = new ArrayList<>();
    int gone = 0;
    for (Peer peer : known.reversed()) {
      peer.isGone =
          !peer.isUpInGossip()
              && peer.isSilent(now)
              && (peer.isGone || trustsGossip || peer.gossip == Member.State.LEFT);
      if (!isReplaced(peer, known, now) && !(peer.isGone && ++gone > GONE_MAX)) {
        kept.add(peer);
      } else if (!peer.isUpInGossip()) {
        byId.remove(peer.router.id());
      }
    }
    current = List.copyOf(kept.reversed());
  }

  private void follow(Candidate router, Member.State state, long now) {
    Peer peer = byId.get(router.id());
    if (peer == null && (state == Member.State.ALIVE || state == Member.State.SUSPECT)) {
      peer = new Peer(router, now);
      byId.put(router.id(), peer);
    }
    if (peer != null) {
      peer.gossip = state;
    }
  }

  private boolean isReplaced(Peer peer, List<Peer> known, long now) {
    Candidate old = peer.router;
    // Do not wait for a router without reports to fall silent. After a restart it never appears
    // silent, because its successor accepts connections at the same address.
    return (peer.isSilent(now) || !old.sendsReports())
        && (replaces(self, old) || known.stream().anyMatch(other -> replaces(other.router, old)));
  }

  private static boolean replaces(Candidate newer, Candidate old) {
    return newer.startedAt() > old.startedAt()
        && (newer.sentinel().equals(old.sentinel()) || newer.clients().equals(old.clients()));
  }
}
