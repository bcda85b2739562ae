package io.pontoon.node.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.FaultReply;
import io.pontoon.common.protocol.FaultRequest;
import io.pontoon.common.protocol.FaultRequest.Action;
import io.pontoon.common.protocol.LinkFault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InjectedFaultsTest implements Clock, Scheduler {
  private static final int SELF = 3;

  private final InjectedFaults faults =
      new InjectedFaults(SELF, this, new SplittableRandom(1)::nextLong);
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Integer> received = new ArrayList<>();
  private final DelayedFrames frames =
      new DelayedFrames(faults, this, (from, kind, body) -> received.add(body.readInt()));
  private long millis;

  @Override
  public long monotonicNanos() {
    return millis * 1_000_000;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public void execute(Runnable work) {
    timers.add(work);
  }

  @Override
  public void schedule(Runnable work, long delayNanos) {
    timers.add(work);
  }

  private void advanceTo(long time) {
    millis = time;
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private FaultReply send(Action action, LinkFault... injected) {
    return faults.execute(new FaultRequest(1, action, List.of(injected)));
  }

  private void receive(int number, int bytes) {
    ByteBuf body = Unpooled.buffer().writeInt(number).writeZero(bytes);
    frames.onFrame(null, (byte) 1, body);
    body.release();
  }

  @Test
  void aPartitionCutsOnlyItsNodeAndExpires() {
    send(Action.INJECT, new LinkFault(LinkFault.Type.PARTITION, 2, 0, 0, 0, 5_000));
    assertFalse(faults.dropsSent() || faults.dropsReceived());
    send(Action.INJECT, new LinkFault(LinkFault.Type.PARTITION, SELF, 0, 0, 0, 1_000));
    advanceTo(999);
    assertTrue(faults.dropsSent() && faults.dropsReceived());
    advanceTo(1_000);
    assertFalse(faults.dropsSent() || faults.dropsReceived());
    FaultReply status = send(Action.STATUS);
    assertEquals(
        List.of(new LinkFault(LinkFault.Type.PARTITION, 2, 0, 0, 0, 4_000)), status.active());
    assertEquals(2, status.partitions());
    assertEquals(2, status.dropped());
  }

  @Test
  void aNewDropReplacesTheOldOneAndLosesItsShare() {
    send(Action.INJECT, new LinkFault(LinkFault.Type.DROP, 0, 0, 0, 900_000, 1_000));
    send(Action.INJECT, new LinkFault(LinkFault.Type.DROP, 0, 0, 0, 250_000, 1_000));
    long dropped = IntStream.range(0, 10_000).filter(i -> faults.dropsReceived()).count();
    assertTrue(Math.abs(dropped - 2_500) < 200, () -> dropped + " dropped");
    assertTrue(send(Action.CLEAR).enabled());
    assertFalse(faults.dropsReceived());
    assertFalse(send(Action.DISABLE).enabled());
  }

  @Test
  void delayedFramesKeepTheirOrderInSpiteOfJitter() {
    send(Action.INJECT, new LinkFault(LinkFault.Type.DELAY, 0, 100, 50, 0, 1_000));
    IntStream.range(0, 20).forEach(i -> receive(i, 0));
    advanceTo(99);
    assertEquals(List.of(), received);
    advanceTo(150);
    assertEquals(IntStream.range(0, 20).boxed().toList(), received);
  }

  @Test
  void clearReleasesDelayedFramesBeforeNewOnes() {
    send(Action.INJECT, new LinkFault(LinkFault.Type.DELAY, 0, 10_000, 0, 0, 60_000));
    receive(1, 0);
    send(Action.CLEAR);
    receive(2, 0);
    assertEquals(List.of(1, 2), received);
  }

  @Test
  void delayedFramesAreBoundedAndEndWithTheirConnection() {
    send(Action.INJECT, new LinkFault(LinkFault.Type.DELAY, 0, 100, 0, 0, 1_000));
    receive(1, 9 << 20);
    receive(2, 9 << 20);
    frames.discard();
    advanceTo(100);
    assertEquals(List.of(1), received);
  }
}
