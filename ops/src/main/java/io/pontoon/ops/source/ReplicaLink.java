package io.pontoon.ops.source;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ReplyParser;
import io.pontoon.ops.client.RespConnection;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One connection on which the source treats the importer as a replica. */
@NullMarked
final class ReplicaLink implements AutoCloseable {
  /**
   * The read timeout, equal to Redis's default repl-timeout. A master sends a PING or a newline far
   * more often.
   */
  private static final int READ_TIMEOUT_MILLIS = 60_000;

  private static final int MARK = 40;
  private static final int BUFFER = 64 << 10;

  /**
   * The version that the importer announces. Valkey sends expiring hash fields only to a replica
   * that announces version 9.
   */
  private static final String VALKEY_VERSION = "9.1.0";

  /** Errors of a server that is starting or busy, or of a replica without its master. */
  private static final List<String> TEMPORARY =
      List.of("LOADING", "NOMASTERLINK", "MASTERDOWN", "BUSY", "ERR Replication", "ERR BGSAVE");

  /** The source does not allow replication. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  /**
   * The answer to PSYNC.
   *
   * @param offset the offset of the snapshot that follows; -1 if the source continues without one
   */
  record Start(String id, long offset) {}

  private final RespConnection connection;
  private final InputStream in;
  private final ReplyParser replies;

  ReplicaLink(Endpoint from) {
    connection = from.connect().within(READ_TIMEOUT_MILLIS);
    in = connection.input();
    replies = ReplyParser.ofReplication(in);
  }

  /** Asks for the writes after {@code received} of history {@code id}; "?" asks for a snapshot. */
  Start start(String id, long received) throws IOException {
    require("REPLCONF", "listening-port", "0");
    require("REPLCONF", "capa", "eof", "capa", "psync2");
    // Only Valkey knows this option. Redis replies with an error, which is ignored.
    connection.call("REPLCONF", "version", VALKEY_VERSION);
    String answer = require("PSYNC", id, id.equals("?") ? "-1" : Long.toString(received + 1));
    String[] words = answer.split(" ", -1);
    if (words[0].equals("CONTINUE") && !id.equals("?")) {
      return new Start(words.length > 1 ? words[1] : id, -1);
    } else if (answer.matches("FULLRESYNC \\S+ [0-9]{1,18}")) {
      return new Start(words[1], Long.parseLong(words[2]));
    }
    throw new RefusedException("it answers PSYNC with: " + answer);
  }

  private String require(String... command) throws IOException {
    connection.send(command);
    Reply reply = replies.read();
    if (!reply.isError()) {
      return reply.utf8();
    }
    String message = "it answers " + command[0] + " with: " + reply.utf8().strip();
    if (TEMPORARY.stream().anyMatch(reply.utf8()::startsWith)) {
      throw new IOException(message);
    }
    throw new RefusedException(message);
  }

  /** Receives the snapshot, which is either preceded by its length or followed by an end marker. */
  void download(SpoolFile to) throws IOException {
    String head = replies.line();
    if (head.startsWith("$EOF:") && head.length() == "$EOF:".length() + MARK) {
      downloadUntil(head.substring("$EOF:".length()).getBytes(StandardCharsets.ISO_8859_1), to);
      return;
    } else if (!head.matches("\\$[0-9]{1,18}")) {
      throw new IOException("expected a snapshot, but received: " + head);
    }
    byte[] buffer = new byte[BUFFER];
    for (long left = Long.parseLong(head.substring(1)); left > 0; ) {
      int count = read(buffer, 0, (int) Math.min(left, BUFFER));
      to.append(buffer, 0, count);
      left -= count;
    }
  }

  /**
   * Receives a snapshot up to its end mark. The source sends nothing more until the replica
   * acknowledges it.
   */
  private void downloadUntil(byte[] mark, SpoolFile to) throws IOException {
    byte[] buffer = new byte[BUFFER];
    int held = 0;
    while (!Arrays.equals(buffer, 0, held, mark, 0, MARK)) {
      held += read(buffer, held, BUFFER - held);
      if (held > MARK) {
        to.append(buffer, 0, held - MARK);
        System.arraycopy(buffer, held - MARK, buffer, 0, MARK);
        held = MARK;
      }
    }
  }

  /** Reads at least one byte. */
  int read(byte[] to, int at, int most) throws IOException {
    int count = in.read(to, at, most);
    if (count < 0) {
      throw new EOFException("the source closed the connection");
    }
    return count;
  }

  /** Acknowledges an offset to the source. May be called while another thread reads. */
  void acknowledge(long offset) {
    connection.send("REPLCONF", "ACK", Long.toString(offset));
  }

  @Override
  public void close() {
    connection.close();
  }
}
