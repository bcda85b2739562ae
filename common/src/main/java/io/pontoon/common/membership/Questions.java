package io.pontoon.common.membership;

import io.pontoon.common.net.PeerChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Requests and replies between members on a subject other than membership. They travel as gossip
 * frames, so they need no leader, and a node of any release relays them between routers. A request
 * may arrive several times. May be called on any thread.
 */
@NullMarked
public final class Questions {
  /** The most incoming requests that may wait for their replies. Further ones are dropped. */
  private static final int ANSWERING_MAX = 32;

  private final GossipNetwork network;
  private final String subject;
  private final PendingRequests pending;
  private final Function<byte[], CompletableFuture<byte[]>> answerer;
  private final AtomicInteger answering = new AtomicInteger();

  Questions(
      GossipNetwork network,
      String subject,
      PendingRequests pending,
      Function<byte[], CompletableFuture<byte[]>> answerer) {
    this.network = network;
    this.subject = subject;
    this.pending = pending;
    this.answerer = answerer;
  }

  /** Whether a reply is short enough to be sent. */
  public static boolean fits(byte[] payload) {
    return GossipFrame.fits(payload);
  }

  /** Completes with the member's reply, or exceptionally after {@code nanos}. */
  public CompletableFuture<byte[]> ask(String member, byte[] request, long nanos) {
    return pending.ask(member, subject, request, nanos);
  }

  /** Handles a frame. A reply is sent on the request's connection, which is known to work. */
  void onFrame(PeerChannel way, GossipFrame frame) {
    if (frame.kind() == GossipFrame.Kind.ANSWERED) {
      pending.onAnswer(frame);
    } else if (answering.incrementAndGet() > ANSWERING_MAX) {
      answering.decrementAndGet();
      network.drop();
    } else {
      var _ =
          CompletableFuture.completedFuture(frame.payload())
              .thenCompose(answerer)
              .whenComplete((reply, failure) -> {
                answering.decrementAndGet();
                if (failure != null) {
                  network.drop();
                } else {
                  network.send(way, frame.answer(reply));
                }
              });
    }
  }
}
