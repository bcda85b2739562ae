package io.pontoon.router.sentinel;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.membership.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the master: the oldest router that gossip shows alive and whose Sentinel port accepts
 * connections. Every router serves all keys, so routers that disagree for a while do no harm, and
 * there is no election. An idle connection to the master shows the end of its process sooner than
 * gossip does. Used on one thread, which it blocks.
 */
@NullMarked
final class MasterWatch implements AutoCloseable {
  private static final int CONNECT_MILLIS = 1_000;

  private final HostPort self;
  private final Supplier<List<Member>> members;
  private final BooleanSupplier canServe;

  private @Nullable Socket watched;
  private String watchedId = "";

  MasterWatch(HostPort self, Supplier<List<Member>> members, BooleanSupplier canServe) {
    this.self = self;
    this.members = members;
    this.canServe = canServe;
  }

  /** One for each address: a restarted router replaces its earlier run. */
  List<Candidate> candidates() {
    List<Candidate> all = Candidate.among(members.get());
    return all.stream()
        .filter(
            one ->
                all.stream()
                    .noneMatch(
                        other ->
                            other.sentinel().equals(one.sentinel())
                                && other.startedAt() > one.startedAt()))
        .toList();
  }

  /** Null until this router has joined the gossip. */
  @Nullable Candidate choose(List<Candidate> all) {
    boolean serves = canServe.getAsBoolean();
    for (Candidate each : all) {
      if (isSelf(each) ? serves : each.isAlive() && isReachable(each)) {
        return each;
      }
    }
    // A router that reaches no node hears no gossip either, and takes the others for dead.
    return all.stream()
        .filter(each -> !isSelf(each) && each.state() != Member.State.LEFT && isReachable(each))
        .findFirst()
        .or(() -> all.stream().filter(this::isSelf).findFirst())
        .orElse(null);
  }

  boolean isSelf(Candidate router) {
    return router.sentinel().equals(self);
  }

  private boolean isReachable(Candidate router) {
    if (watched != null && router.id().equals(watchedId) && isOpen(watched)) {
      return true;
    }
    Socket socket = new Socket();
    try {
      HostPort address = router.sentinel();
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
      socket.setSoTimeout(1);
    } catch (IOException unreachable) {
      close(socket);
      return false;
    }
    close();
    watched = socket;
    watchedId = router.id();
    return true;
  }

  private static boolean isOpen(Socket socket) {
    try {
      return socket.getInputStream().read() >= 0;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // Nothing was written to it.
    }
  }

  @Override
  public void close() {
    if (watched != null) {
      close(watched);
      watched = null;
    }
  }
}
