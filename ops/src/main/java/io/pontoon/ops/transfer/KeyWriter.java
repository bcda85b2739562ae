package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.MovedSlots;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Writes whole keys to Pontoon over several connections, and repeats what fails for a passing
 * reason. A key is written by one call of {@link #begin} and one of {@link Write#end}. One thread.
 */
@NullMarked
final class KeyWriter implements AutoCloseable {
  private static final String EXISTS = "keys that Pontoon already has; --replace overwrites them";

  private final Destination.Pipelines pipelines;
  private final boolean replaces;
  private final Path tempDirectory;
  private final TransferReport report;
  private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();
  private Consumer<Key> whenWritten = key -> {};
  private Predicate<Key> isSuperseded = key -> false;
  private boolean isExpiryPaused;
  private boolean replacesFunctions;

  KeyWriter(Destination target, boolean replaces, Path tempDirectory, TransferReport report) {
    this(target.open(), replaces, tempDirectory, report);
  }

  KeyWriter(
      Destination.Pipelines pipelines,
      boolean replaces,
      Path tempDirectory,
      TransferReport report) {
    this.pipelines = pipelines;
    this.replaces = replaces;
    this.replacesFunctions = replaces;
    this.tempDirectory = tempDirectory;
    this.report = report;
  }

  /** Keys whose deadlines have passed are stored, and counted as taken. */
  KeyWriter whileExpiryIsPaused(boolean isPaused) {
    isExpiryPaused = isPaused;
    return this;
  }

  KeyWriter replacingFunctions(boolean wanted) {
    replacesFunctions = wanted;
    return this;
  }

  /** Another writer may take over keys, which are then handed to it after the last reply. */
  KeyWriter sharedWith(MovedSlots moved) {
    whenWritten = key -> moved.handOver(List.of(key));
    isSuperseded = moved::hasMoved;
    return this;
  }

  /** {@code expireAt}: ms since 1970, or -1. */
  Write begin(Key key, long expireAt) {
    retry();
    return new Write(key, expireAt);
  }

  void delete(Key key) {
    retry();
    send(
        key,
        Words.of("DEL", key.name()),
        reply -> {
          if (reply.isError()) {
            report.notTaken("deletions, since Pontoon answers: " + reply.utf8(), key);
          }
          whenWritten.accept(key);
        });
  }

  TransferReport report() {
    return report;
  }

  /** Loads a library of functions, unless Pontoon has the same one. */
  void function(byte[] code) {
    Pipeline to = pipelines.all().getFirst();
    List<byte[]> load = Words.of("FUNCTION", "LOAD", code);
    if (replacesFunctions) {
      load.add(2, CommandBytes.utf8("REPLACE"));
    }
    Reply reply = to.insist(load, true);
    if (reply.isError()
        && !Functions.of(to.insist(Words.of("FUNCTION", "LIST", "WITHCODE"), true))
            .contains(code)) {
      report.notTaken("function libraries, since Pontoon answers: " + reply.utf8(), "");
    }
  }

  void deleteFunction(String library) {
    Reply reply = pipelines.all().getFirst().insist(Words.of("FUNCTION", "DELETE", library), true);
    if (reply.isError() && !reply.utf8().equals(WriteStream.NO_LIBRARY)) {
      report.notTaken("deletions of libraries, since Pontoon answers: " + reply.utf8(), library);
    }
  }

  /** Recreates the search indexes of one of Pontoon's own dumps. */
  void indexes(String catalog) {
    new IndexWriter(pipelines.all().getFirst(), report, replaces, false).restore(catalog);
  }

  /** Recreates a spelling dictionary of a dump of Redis. */
  void dictionary(String nameAndWords) {
    new IndexWriter(pipelines.all().getFirst(), report, replaces, false)
        .addDictionary(nameAndWords);
  }

  /** Loads a script that later commands may call by its hash. */
  void script(String source) {
    pipelines.all().getFirst().insist(Words.of("SCRIPT", "LOAD", source), true);
  }

  /** Waits until every key is written. */
  void finish() {
    pipelines.all().forEach(Pipeline::await);
    retry();
  }

  /** Waits for the writes in flight, so that none of them follows a later writer's. */
  void settle() {
    pipelines.all().forEach(Pipeline::settle);
  }

  private void retry() {
    for (Runnable next = retries.poll(); next != null; next = retries.poll()) {
      next.run();
    }
  }

  private Pipeline pipeline(Key key) {
    List<Pipeline> all = pipelines.all();
    Pipeline to = all.get(Math.floorMod(key.bytes().hashCode(), all.size()));
    to.select(key.database());
    return to;
  }

  /** Sends an idempotent command without waiting. */
  private void send(Key key, List<byte[]> words, Consumer<Reply> then) {
    pipeline(key)
        .send(
            words,
            reply -> {
              if (Pipeline.isTemporary(reply)) {
                retries.add(() -> then.accept(repeat(key, words, reply)));
              } else {
                then.accept(reply);
              }
            });
  }

  /** A RESTORE that finds its own earlier attempt has succeeded. */
  private Reply repeat(Key key, List<byte[]> words, Reply first) {
    Reply reply = pipeline(key).retry(words, true, first);
    if (Pipeline.isTemporary(first) && isExisting(reply)) {
      Reply there = pipeline(key).insist(Words.of("DUMP", key.name()), true);
      if (ValueSummary.of(there, 0).isAlike(ValueSummary.of(Reply.of('$', words.get(3)), 0))) {
        return there;
      }
    }
    return reply;
  }

  private static boolean isExisting(Reply reply) {
    return reply.isError() && reply.utf8().startsWith("BUSYKEY");
  }

  /** One key that is being written. */
  final class Write implements ValuePieces.Sink {
    private final Key key;
    private final long expireAt;
    private final ValuePieces value;
    private boolean isCreated;
    private volatile boolean hasFailed;

    private Write(Key key, long expireAt) {
      this.key = key;
      this.expireAt = expireAt;
      this.value = new ValuePieces(key.name(), this, tempDirectory);
    }

    /** Takes the key's value. */
    ValueVisitor value() {
      return value;
    }

    void end() {
      value.end();
      if (value.hasNoEvictMark()) {
        report.noEvictMark();
      }
      if (!isCreated) {
        return;
      }
      pipeline(key).await();
      if (expireAt >= 0) {
        more(Words.of("PEXPIREAT", key.name(), expireAt), true);
      }
      if (hasFailed) {
        abandon();
      } else {
        count(value.type());
        whenWritten.accept(key);
      }
    }

    /** Removes the pieces that were written. */
    void abandon() {
      if (isCreated) {
        delete(key);
      }
    }

    private List<byte[]> restore(long deadline, byte[] payload) {
      long ttl = deadline < 0 ? 0 : Math.max(1, deadline);
      List<byte[]> words = Words.of("RESTORE", key.name(), ttl, payload, "ABSTTL");
      if (replaces) {
        words.add(CommandBytes.utf8("REPLACE"));
      }
      return words;
    }

    @Override
    public void whole(byte[] payload) {
      String type = value.type();
      send(
          key,
          restore(expireAt, payload),
          reply -> {
            if (accepts(reply)) {
              count(type);
            }
            whenWritten.accept(key);
          });
    }

    @Override
    public void first(byte[] payload) {
      List<byte[]> words = restore(-1, payload);
      isCreated = accepts(repeat(key, words, pipeline(key).ask(words)));
    }

    @Override
    public void more(List<byte[]> command, boolean isIdempotent) {
      if (!hasFailed) {
        accepts(pipeline(key).insist(command, isIdempotent));
      }
    }

    @Override
    public void moreUnawaited(List<byte[]> command) {
      if (!hasFailed) {
        pipeline(key).send(command, this::acceptUnawaited);
      }
    }

    private void acceptUnawaited(Reply reply) {
      if (Pipeline.isTemporary(reply)) {
        throw new TargetFailure("Pontoon answers a write to " + key + " with: " + reply.utf8());
      } else if (reply.parts() != null && reply.parts().isEmpty()) {
        report.notTaken(
            "pending entries of very large groups that are deleted from the stream", key);
      }
      accepts(reply);
    }

    private boolean accepts(Reply reply) {
      if (reply.isError() && !hasFailed) {
        hasFailed = true;
        if (!isSuperseded.test(key)) {
          report.notTaken(
              isExisting(reply) ? EXISTS : "keys, since Pontoon answers: " + reply.utf8(), key);
        }
      }
      return !reply.isError();
    }

    private void count(String type) {
      if (expireAt >= 0 && !isExpiryPaused && expireAt <= Clock.system().wallMillis()) {
        report.expired();
      } else {
        report.taken(type);
      }
    }
  }

  @Override
  public void close() {
    pipelines.close();
  }
}
