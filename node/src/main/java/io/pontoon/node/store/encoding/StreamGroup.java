package io.pontoon.node.store.encoding;

/** A consumer group of a stream: a copy, which {@link StreamGroups#put} stores. */
public final class StreamGroup {
  /** In place of {@link #entriesRead}: it is not known. */
  public static final long UNKNOWN = -1;

  private final byte[] name;
  public final int number;
  public int nextConsumer;

  /** The id of the last entry delivered. */
  public StreamId lastId;

  /** How many entries were ever added up to {@link #lastId}, or {@link #UNKNOWN}. */
  public long entriesRead;

  public StreamGroup(byte[] name, int number, int nextConsumer, StreamId lastId, long entriesRead) {
    this.name = name;
    this.number = number;
    this.nextConsumer = nextConsumer;
    this.lastId = lastId;
    this.entriesRead = entriesRead;
  }

  public byte[] name() {
    return name;
  }
}
