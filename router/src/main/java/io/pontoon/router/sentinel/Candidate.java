package io.pontoon.router.sentinel;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A router with a Sentinel port, which gossips that address as its peer address.
 *
 * @param id 40 hexadecimal digits, as a run ID
 * @param startedAt Unix time in ms
 */
@NullMarked
record Candidate(String id, HostPort sentinel, int clientPort, long startedAt, Member.State state) {

  /** The oldest first, so that a restarted router does not take the clients back. */
  static List<Candidate> among(List<Member> members) {
    return members.stream()
        .filter(member -> member.role() == Hello.Role.ROUTER)
        .flatMap(member -> of(member).stream())
        .sorted(Comparator.comparingLong(Candidate::startedAt).thenComparing(Candidate::id))
        .toList();
  }

  private static Optional<Candidate> of(Member member) {
    Member.About about = member.about();
    if (about.peerAddress().isEmpty()) {
      return Optional.empty();
    }
    try {
      String clients = about.clientAddress();
      return Optional.of(
          new Candidate(
              "%040x".formatted(member.id()),
              HostPort.parse(about.peerAddress()),
              Integer.parseInt(clients.substring(clients.lastIndexOf(':') + 1)),
              about.incarnation(),
              member.state()));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  boolean isAlive() {
    return state == Member.State.ALIVE;
  }

  /** The client address as Sentinel's events write it. */
  String address() {
    return sentinel.host() + " " + clientPort;
  }
}
