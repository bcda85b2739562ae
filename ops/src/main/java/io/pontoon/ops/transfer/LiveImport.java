package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Takes all keys of a running Redis and then every write, until told to end. One thread runs it;
 * others ask how far it is.
 */
public final class LiveImport {
  private static final int MOMENTS = 20;
  private static final int MOMENT_MILLIS = 25;
  private static final int END_SECONDS = 8;

  private final Endpoint from;
  private final TransferReport report;
  private volatile ReplicaLink link;
  private volatile boolean isFollowing;
  private final CountDownLatch ending = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  /** Up to where the source's writes have been read, and up to where they were answered. */
  private volatile long readTo;

  private volatile long answeredTo;

  public LiveImport(Endpoint from, TransferReport report) {
    this.from = from;
    this.report = report;
  }

  /**
   * Goes on until {@link #end}.
   *
   * @throws IllegalStateException saying why it cannot go on
   */
  public void run(Destination target, boolean replaces) {
    try (ReplicaLink source = new ReplicaLink(from);
        Destination.Pipelines to = target.open()) {
      link = source;
      KeyWriter writer = new KeyWriter(source.in(), to.all(), replaces, report, Clock.system());
      source.readSnapshot(writer);
      writer.finish();
      followUntilEnded(source, to.all().getFirst());
    } catch (RdbException | TransferException | ServerException e) {
      if (!isEnding()) {
        throw new TransferException(
            "while reading from " + from.place() + ": " + e.getMessage(), e);
      }
    } finally {
      ended.countDown();
    }
  }

  private void followUntilEnded(ReplicaLink source, Pipeline to) {
    try {
      follow(source, to);
    } catch (RdbException | TransferException | ServerException e) {
      if (!isEnding()) {
        throw e;
      }
      to.await(); // what was read is carried out
    }
  }

  /** One connection, so that commands are carried out in their order. */
  private void follow(ReplicaLink source, Pipeline to) {
    to.keepOrderAcrossKeys(true);
    WriteStream writes = new WriteStream(to, report);
    readTo = source.position();
    source.done(() -> done(to));
    isFollowing = true;
    long markedCommand = 0;
    long markedPosition = readTo;
    while (!isEnding()) {
      if (to.answered() >= markedCommand) {
        answeredTo = markedPosition;
        markedCommand = to.sent();
        markedPosition = readTo;
      }
      if (!source.hasNext()) {
        to.flush();
      }
      List<byte[]> words = source.next();
      if (!words.isEmpty()) {
        writes.take(words);
      }
      readTo = source.position();
    }
  }

  private long done(Pipeline to) {
    long read = readTo;
    return to.isIdle() ? read : answeredTo;
  }

  /**
   * Bytes of writes that the source has carried out by now and that are not in Pontoon a moment
   * later; -1 while its keys are still being read.
   */
  public long behind() throws InterruptedException {
    if (!isFollowing) {
      return -1;
    }
    long written = written();
    for (int i = 0; i < MOMENTS && link.done() < written; i++) {
      ending.await(MOMENT_MILLIS, TimeUnit.MILLISECONDS);
    }
    return Math.max(0, written - link.done());
  }

  private long written() {
    try (RespConnection asking = from.connect()) {
      for (String line : asking.ask("INFO", "replication").utf8().split("\r?\n")) {
        if (line.startsWith("master_repl_offset:")) {
          return Long.parseLong(line.substring(line.indexOf(':') + 1));
        }
      }
    }
    throw new TransferException(from.place() + " does not tell its master_repl_offset");
  }

  /** Ends it, and waits a little until what was read from the source is carried out. */
  public void end() throws InterruptedException {
    ending.countDown();
    ReplicaLink source = link;
    if (source != null) {
      source.close();
      ended.await(END_SECONDS, TimeUnit.SECONDS);
    }
  }

  private boolean isEnding() {
    return ending.getCount() == 0;
  }

  /** How far it is, for people. */
  public String progress() {
    String keys = TransferReport.shown(report.keys()) + " keys";
    return isFollowing
        ? keys + ", then " + TransferReport.shown(report.commands()) + " commands"
        : keys;
  }
}
