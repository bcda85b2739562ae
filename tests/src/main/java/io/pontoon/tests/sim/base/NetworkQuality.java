package io.pontoon.tests.sim.base;

import io.pontoon.common.protocol.Frame;

/**
 * How badly frames travel at the moment: what a fair network never does to them. Each is a
 * probability for one frame.
 */
public final class NetworkQuality {
  public double lost;
  public double twice;
  public double late;
  public double disordered;

  /** The same for what clients' commands and their answers travel in. */
  public double commandsLost;

  /**
   * Answers only: a command that comes twice, the second time when it had long been refused, could
   * not be told from a new one. Links promise that it does not happen.
   */
  public double repliesTwice;

  /** The probability that a frame of commands or answers lags; see {@link FaultKind#LAG}. */
  public double commandsLag;

  /** All frames from one process to another, by their indexes, take so much longer. */
  public record SlowLink(int from, int to, long nanos) {
    static final SlowLink NONE = new SlowLink(0, 0, 0);

    public long nanos(int sender, int receiver) {
      return sender == from && receiver == to ? nanos : 0;
    }
  }

  public SlowLink slowLink = SlowLink.NONE;

  public void clear() {
    slowLink = SlowLink.NONE;
    commandsLag = 0;
    lost = 0;
    twice = 0;
    late = 0;
    disordered = 0;
    commandsLost = 0;
    repliesTwice = 0;
  }

  public static boolean isOfReplicas(byte kind) {
    return kind == Frame.RAFT
        || kind == Frame.COMMITS
        || kind == Frame.RAFT_PIECE
        || kind == Frame.SNAPSHOT_CHUNK
        || kind == Frame.SNAPSHOT_REPLY;
  }

  static boolean isOfCommands(byte kind) {
    return kind == Frame.CLIENT || kind == Frame.REPLY;
  }

  public double lost(byte kind) {
    return isOfReplicas(kind) ? lost : isOfCommands(kind) ? commandsLost : 0;
  }

  public double lags(byte kind) {
    return isOfCommands(kind) ? commandsLag : 0;
  }

  public double twice(byte kind) {
    return isOfReplicas(kind) ? twice : kind == Frame.REPLY ? repliesTwice : 0;
  }
}
