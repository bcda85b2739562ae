package io.pontoon.node.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Collects the messages, reads and refusals of the next Ready. */
final class Outbox {
  private static final long[] NO_READS = new long[0];

  private final List<Message> send = new ArrayList<>();
  private final List<Message> thenSend = new ArrayList<>();
  private final List<Ready.Refused> refused = new ArrayList<>();
  private final List<Ready.Refused> refusedReads = new ArrayList<>();
  private final List<Ready.Transfer> transfers = new ArrayList<>();
  private final List<Ready.Fetch> fetches = new ArrayList<>();
  private long[] reads = new long[16];
  private int readCount;
  private boolean dirty;

  /** The next Ready has something to report, from here, the log or the hard state. */
  void markDirty() {
    dirty = true;
  }

  boolean isDirty() {
    return dirty;
  }

  void settle() {
    dirty = false;
  }

  /** Sends a message without waiting for the disk. */
  void send(Message message) {
    send.add(message);
    dirty = true;
  }

  /** Sends a message once the next Persist is durable. */
  void sendWhenDurable(Message message) {
    thenSend.add(message);
    dirty = true;
  }

  void refuse(long ticket, Ready.Reason reason, int leader) {
    refused.add(new Ready.Refused(ticket, reason, leader));
    dirty = true;
  }

  void refuseRead(long ticket, Ready.Reason reason, int leader) {
    refusedReads.add(new Ready.Refused(ticket, reason, leader));
    dirty = true;
  }

  void refuseMissing(long ticket, int leader, int missing) {
    refusedReads.add(new Ready.Refused(ticket, Ready.Reason.VOTER_MISSING, leader, missing));
    dirty = true;
  }

  void grantRead(long ticket) {
    if (readCount == reads.length) {
      reads = Arrays.copyOf(reads, readCount * 2);
    }
    reads[readCount++] = ticket;
    dirty = true;
  }

  void transfer(int to, long index) {
    transfers.add(new Ready.Transfer(to, index));
    dirty = true;
  }

  void fetch(Ready.Fetch fetch) {
    fetches.add(fetch);
    dirty = true;
  }

  List<Message> takeSend() {
    return drain(send);
  }

  List<Message> takeThenSend() {
    return drain(thenSend);
  }

  List<Ready.Refused> takeRefused() {
    return drain(refused);
  }

  List<Ready.Refused> takeRefusedReads() {
    return drain(refusedReads);
  }

  List<Ready.Transfer> takeTransfers() {
    return drain(transfers);
  }

  List<Ready.Fetch> takeFetches() {
    return drain(fetches);
  }

  long[] takeReads() {
    if (readCount == 0) {
      return NO_READS;
    }
    long[] taken = Arrays.copyOf(reads, readCount);
    readCount = 0;
    return taken;
  }

  private static <T> List<T> drain(List<T> from) {
    if (from.isEmpty()) {
      return List.of();
    }
    List<T> taken = List.copyOf(from);
    from.clear();
    return taken;
  }
}
