package io.pontoon.ops.transfer;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.command.Replay;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.command.SpreadCommand;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TargetFailure;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes a source's writes in their order, on one connection. Those of a transaction are executed
 * one by one, so other clients may see Pontoon between them.
 */
@NullMarked
final class WriteStream implements AutoCloseable {
  static final String NO_LIBRARY = "ERR Library not found";

  private final Pipeline to;
  private final TransferReport report;
  private final boolean skipsUnsupported;
  private final boolean mayFlush;
  private final @Nullable SpreadCommand spread;

  /** Null for an AOF, whose keys cannot be copied again. */
  private final @Nullable StaleKeys stale;

  private long database;
  private boolean isOfMirror;

  WriteStream(
      Endpoint target,
      TargetState state,
      ImportOptions options,
      TransferReport report,
      @Nullable StaleKeys stale) {
    this.stale = stale;
    this.to = new Pipeline(target);
    this.report = report;
    this.skipsUnsupported = options.has(ImportOptions.Flag.SKIP_UNSUPPORTED);
    this.mayFlush = !options.has(ImportOptions.Flag.MERGE);
    this.spread = state.acceptsAnyKeys() ? null : new SpreadCommand(to);
    to.keepOrderAcrossKeys(true);
  }

  /**
   * Prepares for a mirror's commands. Each names one key, so only the order within a group matters.
   * No key can be copied again, so every error counts.
   */
  void expectMirror() {
    isOfMirror = true;
    to.keepOrderAcrossKeys(false);
  }

  Pipeline pipeline() {
    return to;
  }

  long database() {
    return database;
  }

  void select(long number) {
    database = number;
  }

  /** Handles a command that writes nothing to Pontoon; returns false for any other. */
  boolean consumes(SourceCommand command) {
    if (command.setsNoEvictMark()) {
      report.noEvictMark();
    }
    if (command.name().equals("SELECT") && command.number(1) >= 0) {
      database = command.number(1);
      return true;
    } else if (command.isIgnored()) {
      return true;
    }
    String unsupported = command.unsupported(database);
    if (unsupported == null
        && (command.affectsAllKeys() || command.deletesAllFunctions())
        && !mayFlush) {
      report.notTaken(command.name() + " commands, which --merge does not execute", "");
      return true;
    } else if (unsupported == null) {
      return false;
    }
    report.unsupported(unsupported, "", skipsUnsupported && command.isSkippable(database));
    if (command.removesFirstKey() && database < Database.COUNT) {
      execute(new SourceCommand(Words.of("DEL", command.words().get(1))));
    }
    return true;
  }

  /** Sends a command whose errors always count. */
  void execute(SourceCommand command) {
    execute(command, () -> true, () -> {});
  }

  /**
   * Sends a command without waiting for it.
   *
   * @param counts is asked after the reply whether an error in it counts
   * @param done runs when the reply is in the report
   * @throws TargetFailure now or later, if the command fails for a passing reason
   */
  void execute(SourceCommand command, BooleanSupplier counts, Runnable done) {
    if (database < Database.COUNT) {
      to.select(database);
    }
    String name = command.name();
    Replay replay = Replay.of(command);
    CommandSpec spec = command.spec();
    Consumer<Reply> then =
        reply -> {
          judge(name, replay, reply, counts);
          done.run();
        };
    if (skipsUnsupported && command.copiesKey() && !exists(command.words().get(1))) {
      Key replaced = command.keys(database).getLast(); // by a key that was skipped
      to.select(replaced.database());
      to.send(Words.of("DEL", replaced.name()), then);
    } else if (spread != null && spec != null && isSpread(command)) {
      then.accept(spread.run(spec, command.words(), command.args()));
    } else {
      to.send(command.words(), then);
    }
  }

  private boolean exists(byte[] key) {
    return !to.insist(Words.of("EXISTS", key), true).utf8().equals("0");
  }

  private boolean isSpread(SourceCommand command) {
    return command.keys(0).stream().map(key -> Slots.plain(key.name())).distinct().count() > 1;
  }

  private void judge(String name, Replay replay, Reply reply, BooleanSupplier counts) {
    if (Pipeline.isTemporary(reply)) {
      // Later commands are on their way, so this one cannot be repeated in its place.
      throw new TargetFailure("Pontoon answers " + name + " with: " + reply.utf8());
    }

    // Each shard of a cluster sends FUNCTION DELETE, and the changes of search indexes.
    boolean isRepeated =
        reply.isError()
            && (reply.utf8().equals(NO_LIBRARY)
                || (name.startsWith("FT.") && IndexWriter.isAlreadyDone(reply)));
    String error = counts.getAsBoolean() && !isRepeated ? error(replay, reply) : null;
    if (error == null || (stale != null && !isOfMirror && stale.refused(name, replay, error))) {
      report.executed();
    } else {
      report.notTaken(
          name + " commands, since Pontoon answers: " + error + cause(replay, error), "");
    }
  }

  /** The first error that the source has not had too. Some commands answer item by item. */
  private static @Nullable String error(Replay replay, Reply reply) {
    for (Reply part : replay.isExact() || reply.parts() == null ? List.of(reply) : reply.parts()) {
      if (part.isError() && !Replay.isReplicatedError(part.utf8())) {
        return part.utf8().replaceFirst("(?s), with args beginning with.*", "");
      }
    }
    return null;
  }

  private String cause(Replay replay, String error) {
    return stale != null || StaleKeys.isLasting(error) || replay.defaults().isEmpty()
        ? ""
        : "; the AOF's server may have had other defaults (%s), so set those and import again with --flush"
            .formatted(String.join(", ", replay.defaults()));
  }

  @Override
  public void close() {
    to.close();
  }
}
