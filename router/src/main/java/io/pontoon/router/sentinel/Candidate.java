package io.pontoon.router.sentinel;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A router with a Sentinel port, which gossips that address as its peer address.
 *
 * @param id 40 hexadecimal digits, as a run ID
 * @param startedAt Unix time in ms
 * @param sendsReports false for a router of release 0.4.0, which also calls itself a master always
 * @param isLocal whether it listens on all addresses, but knows only loopback as its own
 */
@NullMarked
record Candidate(
    String id,
    HostPort sentinel,
    int clientPort,
    long startedAt,
    boolean sendsReports,
    boolean isLocal) {
  static final Comparator<Candidate> OLDEST_FIRST =
      Comparator.comparingLong(Candidate::startedAt).thenComparing(Candidate::id);

  /**
   * A flag that is put before the gossiped client address to show that the router sends reports.
   * Release 0.4.0 reads only the port of that address, so it ignores such flags.
   */
  private static final String REPORTS = "reports/";

  private static final String LOCAL = "local/";

  /** The client address as a router gossips it. */
  static String gossiped(HostPort clients, boolean isLocal) {
    return REPORTS + (isLocal ? LOCAL : "") + clients;
  }

  static String id(long member) {
    return "%040x".formatted(member);
  }

  /** The member as a candidate; empty for a node, and for a router without a Sentinel port. */
  static Optional<Candidate> of(Member member) {
    Member.About about = member.about();
    if (member.role() != Hello.Role.ROUTER || about.peerAddress().isEmpty()) {
      return Optional.empty();
    }
    try {
      String clients = about.clientAddress();
      return Optional.of(
          new Candidate(
              id(member.id()),
              HostPort.parse(about.peerAddress()),
              Integer.parseInt(clients.substring(clients.lastIndexOf(':') + 1)),
              about.incarnation(),
              clients.startsWith(REPORTS),
              clients.startsWith(REPORTS + LOCAL)));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  HostPort clients() {
    return new HostPort(sentinel.host(), clientPort);
  }

  /** The client address as Sentinel's events write it. */
  String address() {
    return sentinel.host() + " " + clientPort;
  }

  /**
   * Returns this candidate as seen by a client that has connected to this machine at {@code host}.
   * A router that knows only its loopback address is given that host.
   */
  Candidate seenAt(String host) {
    return isLocal
        ? new Candidate(
            id, new HostPort(host, sentinel.port()), clientPort, startedAt, sendsReports, true)
        : this;
  }

  /**
   * Returns the candidate for an additional Sentinel port of this router. Each Sentinel port needs
   * its own ID.
   */
  Candidate onPort(int port) {
    HostPort other = new HostPort(sentinel.host(), port);
    return new Candidate(
        "%04x".formatted(port) + id.substring(4), other, clientPort, startedAt, true, isLocal);
  }
}
