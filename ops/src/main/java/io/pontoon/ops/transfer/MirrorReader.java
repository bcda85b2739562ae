package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.mirror.CutReader;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a mirror's keys with the subcommands of {@code MIRROR}, also across its restarts. */
@NullMarked
public final class MirrorReader implements AutoCloseable {
  /** The mirror's port refuses a longer argument, and a request of four times that. */
  static final int NAME_BYTES_MAX = 64 << 10;

  private static final int REQUEST_KEYS = 250;
  private static final int RETRY_MILLIS = 200;

  /** Some keys or libraries as of one batch. */
  static final class Page implements Snapshots.Keys {
    final Map<Key, Comparison.Seen> values = new HashMap<>();
    final Set<ByteBuffer> libraries = new HashSet<>();

    /** Hash fields that expire before this time are left out, since a follower may hide them. */
    final long cutoff = Comparison.cutoff() + FileComparison.MARGIN_MILLIS;

    /** The next cursor of a scan, or the number of the requested keys that the page covers. */
    long next;

    @Override
    public ValueVisitor begin(Key key, long expireAt) {
      ValueSummary value = new ValueSummary(cutoff);
      values.put(key, new Comparison.Seen(value, expireAt));
      return value;
    }

    @Override
    public void function(byte[] code) {
      libraries.add(ByteBuffer.wrap(code));
    }

    @Override
    public void about(String name, String value) {
      next = name.equals(CutReader.NEXT) ? Long.parseLong(value) : next;
    }
  }

  private final Endpoint mirror;
  private final long retryMillis;
  private @Nullable RespConnection connection;

  public MirrorReader(Endpoint mirror, long retryMillis) {
    this.mirror = mirror;
    this.retryMillis = retryMillis;
  }

  Page scan(long cursor) {
    return call(Words.of("MIRROR", "SCAN", cursor), this::readPage);
  }

  /** Reads at least the first of these keys. */
  Page dump(int database, List<byte[]> names) {
    return call(request("DUMP", database, names), this::readPage);
  }

  Set<ByteBuffer> libraries() {
    return call(Words.of("MIRROR", "FUNCTIONS"), this::readPage).libraries;
  }

  /** Those of these keys that the mirror does not have. */
  public List<byte[]> lacking(int database, List<byte[]> names) {
    List<byte[]> lacking = new ArrayList<>();
    for (int at = 0; at < names.size(); ) {
      for (Reply exists :
          ask(request("EXISTS", database, names.subList(at, names.size()))).parts()) {
        byte[] name = names.get(at++);
        if (exists.number() == 0) {
          lacking.add(name);
        }
      }
    }
    return lacking;
  }

  /** The commands that complete a follower's compaction rules and search definitions. */
  public List<List<byte[]>> definitions() {
    return ask(Words.of("MIRROR", "DEFINITIONS")).parts().stream()
        .map(line -> io.pontoon.ops.shell.Words.split(line.utf8()))
        .map(words ->
            words.stream().map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList())
        .toList();
  }

  /** Stops the mirror's replay for so long; 0 resumes it. */
  void hold(long millis) {
    ask(Words.of("MIRROR", "HOLD", millis));
  }

  public Map<String, String> info() {
    return SourceServer.fields(ask(Words.of("INFO", "replication", "mirror")));
  }

  private static List<byte[]> request(String subcommand, int database, List<byte[]> names) {
    List<byte[]> words = Words.of("MIRROR", subcommand, database);
    for (int i = 0, bytes = 0;
        i < Math.min(names.size(), REQUEST_KEYS) && bytes < NAME_BYTES_MAX;
        i++) {
      words.add(names.get(i));
      bytes += names.get(i).length;
    }
    return words;
  }

  private Reply ask(List<byte[]> words) {
    return call(words, from -> from.expect(Words.keyword(words.getFirst())));
  }

  private <T> T call(List<byte[]> words, Function<RespConnection, T> read) {
    List<String> command =
        words.stream().map(word -> new String(word, StandardCharsets.ISO_8859_1)).toList();
    for (Timer failing = new Timer(); ; Timer.pause(RETRY_MILLIS)) {
      try {
        RespConnection open = connection == null ? mirror.connect() : connection;
        connection = open;
        open.within(RespConnection.ANSWER_WITHIN_MILLIS).send(RespConnection.encode(command));
        return read.apply(open);
      } catch (ServerException failed) {
        close();
        if (!failed.error().matches("(?s)|(LOADING|TRYAGAIN) .*")) {
          throw failed;
        } else if (failing.millis() > retryMillis) {
          throw new TransferException(
              failed.getMessage() + "; check the mirror and --from", failed);
        }
      }
    }
  }

  /** Summarizes the values while they arrive, because one of them may not fit the heap. */
  private Page readPage(RespConnection from) {
    String head = from.readHead();
    if (!head.matches("\\$[0-9]{1,18}")) {
      throw new ServerException(mirror.place() + " answers MIRROR with", head.substring(1));
    }
    long[] left = {Long.parseLong(head.substring(1))};
    RdbInput.Source bytes =
        (into, at, most) -> {
          byte[] piece = from.readBytes((int) Math.min(most, left[0]));
          System.arraycopy(piece, 0, into, at, piece.length);
          left[0] -= piece.length;
          return piece.length == 0 ? -1 : piece.length;
        };
    Page page = new Page();
    Snapshots.read(new RdbInput(bytes, DumpInput.STRING_MAX), true, page);
    from.readBytes("\r\n".length());
    return page;
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
