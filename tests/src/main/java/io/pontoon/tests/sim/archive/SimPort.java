package io.pontoon.tests.sim.archive;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.ops.archive.run.ClusterPort;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.archive.SimClocks.Source;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The archiver's connection to a simulated router. The world keeps running while a call waits. */
@NullMarked
final class SimPort implements ClusterPort, Work {
  private static final long STEP_NANOS = 500_000;
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  /** A consistent cut, with the times at which it was requested and returned. */
  record Taken(Cut cut, long asked, long returned) {}

  private final SimWorld world;
  private final SimClient client;
  private final List<Taken> cuts;
  private final SimClocks clocks;

  SimPort(SimWorld world, int number, List<Taken> cuts, SimClocks clocks) {
    this.clocks = clocks;
    this.world = world;
    this.client = new SimClient(world, number, this, 0, 0);
    this.cuts = cuts;
    client.rest();
  }

  private static final class Call extends PendingCommand {
    private @Nullable Reply reply;
    private boolean lost;

    Call(String... words) {
      super(words);
    }

    @Override
    public void sent() {}

    @Override
    public void replied(Reply heard) {
      reply = heard;
    }

    @Override
    public void lost() {
      lost = true;
    }
  }

  @Override
  public io.pontoon.ops.client.Reply ask(String... words) {
    long asked = world.time();
    Call call = new Call(words);
    if (client.socket() != null || client.connect(world.router(client.chance()))) {
      client.send(List.of(call));
      while (call.reply == null && !call.lost && world.time() - asked < PATIENCE_NANOS) {
        world.until(world.time() + STEP_NANOS);
      }
    }
    if (call.reply == null) {
      client.hangUp();
      throw new ServerException("the router does not answer", "");
    }
    if (call.reply.isError()) {
      throw new ServerException(words[0], call.reply.text());
    }
    return withTime(words.length > 1 ? words[1] : "", call.reply.asClientReply(), asked);
  }

  /**
   * Replaces the router's time in a reply by the reading of the simulated clocks, including any
   * injected error.
   */
  private io.pontoon.ops.client.Reply withTime(
      String verb, io.pontoon.ops.client.Reply reply, long asked) {
    if (verb.equals("STORED")) {
      long time = clocks.ofRouter(reply.number()) + clocks.errors.applyAsLong(Source.REPORT);
      return io.pontoon.ops.client.Reply.of(
          ':', Long.toString(time).getBytes(StandardCharsets.US_ASCII));
    } else if (!verb.equals("CUT")) {
      return reply;
    }
    Cut cut = MessageCodec.decode(Cut.class, reply.parts().getFirst().bytes());
    long time = clocks.ofRouter(cut.time());
    if (cut.consistent()) {
      cuts.add(new Taken(new Cut(time, true, cut.marks()), asked, world.time()));
    }
    Cut heard =
        new Cut(time + clocks.errors.applyAsLong(Source.CUT), cut.consistent(), cut.marks());
    List<io.pontoon.ops.client.Reply> parts = new ArrayList<>(reply.parts());
    parts.set(0, io.pontoon.ops.client.Reply.of('$', MessageCodec.encode(heard)));
    return new io.pontoon.ops.client.Reply(reply.type(), null, parts);
  }

  @Override
  public void close() {
    client.hangUp();
  }

  @Override
  public List<PendingCommand> batch(SimClient of, int count) {
    return List.of();
  }
}
