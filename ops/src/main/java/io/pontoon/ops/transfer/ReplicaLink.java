package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ReplyParser;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A connection to a running Redis that takes this for one of its replicas: first it sends all that
 * it holds, then every write in its order.
 */
final class ReplicaLink implements AutoCloseable {
  private static final int ACKNOWLEDGE_MILLIS = 1_000;
  private static final int MARK = 40;

  private final RespConnection connection;
  private final RdbInput in;
  private final ReplyParser replies;

  /** Where in the source's writes its snapshot was taken, less what had been read here then. */
  private long ahead;

  /** Everything up to here is done; the source is told so each second. */
  private volatile LongSupplier done;

  private final CountDownLatch closed = new CountDownLatch(1);

  ReplicaLink(Endpoint from) {
    connection = from.connect();
    in = DumpInput.of(connection.input(), from.place());
    replies = ReplyParser.ofReplication(new CountedInput());
  }

  RdbInput in() {
    return in;
  }

  /** Asks for the snapshot and has it read; then the writes begin. */
  void readSnapshot(RdbReader.Content to) {
    connection.ask("PING");
    connection.ask("REPLCONF", "listening-port", "0");
    connection.ask("REPLCONF", "capa", "eof", "capa", "psync2");
    connection.send("PSYNC", "?", "-1");
    String answer = read().utf8();
    String[] words = answer.split(" ");
    if (!words[0].equals("FULLRESYNC") || words.length < 3) {
      throw new TransferException("the source does not begin to replicate: " + answer);
    }
    String head = line();
    if (!head.startsWith("$")) {
      throw new TransferException("the source does not send its data: " + head);
    }
    long begin = in.position();
    RdbReader.read(in, to);
    if (head.startsWith("$EOF:")) {
      if (!Arrays.equals(in.readBytes(MARK), CommandBytes.utf8(head.substring(5)))) {
        throw new TransferException("the source's data does not end where it should");
      }
    } else if (in.position() - begin != Long.parseLong(head.substring(1))) {
      throw new TransferException("the source's data is not as long as it said");
    }
    ahead = Long.parseLong(words[2]) - in.position();
    long snapshot = position();
    done = () -> snapshot;
    Thread.ofVirtual().name("acknowledging").start(this::acknowledge);
  }

  /** Up to where the source's writes have been read. */
  long position() {
    return in.position() + ahead;
  }

  /** The words of the next write; waits for it. */
  List<byte[]> next() {
    List<Reply> words = read().parts();
    return words == null ? List.of() : words.stream().map(Reply::bytes).toList();
  }

  private Reply read() {
    try {
      return replies.read();
    } catch (IOException e) {
      throw new TransferException(e.getMessage(), e);
    }
  }

  private String line() {
    try {
      return replies.line();
    } catch (IOException e) {
      throw new TransferException(e.getMessage(), e);
    }
  }

  /** Reads through {@link #in}, whose position is the replication offset. */
  private final class CountedInput extends InputStream {
    @Override
    public int read() {
      return in.readByte();
    }

    @Override
    public byte[] readNBytes(int count) {
      return in.readBytes(count);
    }
  }

  /** Says who knows up to where all is done. */
  void done(LongSupplier position) {
    done = position;
  }

  long done() {
    return done.getAsLong();
  }

  /** Whether the next write begins to be here already. */
  boolean hasNext() {
    return in.hasNext();
  }

  private void acknowledge() {
    try {
      do {
        CommandBytes bytes = new CommandBytes();
        bytes.begin(3).add("REPLCONF").add("ACK").add(Long.toString(done()));
        connection.send(bytes);
      } while (!closed.await(ACKNOWLEDGE_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException | ServerException e) {
      // Who reads the writes notices that the source is gone.
    }
  }

  @Override
  public void close() {
    closed.countDown();
    connection.close();
  }
}
