package io.pontoon.node.fault;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerLink;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import java.net.InetSocketAddress;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** A network whose listeners execute the requests of {@code FAULT} and pass on all other frames. */
@NullMarked
record FaultEndpoint(PeerNetwork under, InjectedFaults faults) implements PeerNetwork {
  @Override
  public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
    return under.connect(loop, target, self, handler);
  }

  @Override
  public Listener listen(
      InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
    return under.listen(address, self, loop -> new Filter(handlers.apply(loop), faults));
  }

  private record Filter(PeerHandler next, InjectedFaults faults) implements PeerHandler {
    @Override
    public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
      if (kind == Frame.FAULT) {
        FaultRequest request = Frame.message(FaultRequest.class, body);
        from.send(Frame.of(from.alloc(), Frame.FAULT_REPLY, faults.execute(request)));
      } else {
        next.onFrame(from, kind, body);
      }
    }

    @Override
    public void onUp(PeerChannel peer) {
      next.onUp(peer);
    }

    @Override
    public void onDown(PeerChannel peer) {
      next.onDown(peer);
    }
  }
}
