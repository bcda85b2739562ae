package io.pontoon.node.command.sketch;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.LongMerge;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The internal commands of a {@link LongMerge}. */
@NullMarked
final class MergeSlices {
  private static final int FIRST_KEY = 2;

  private final Execution x;
  private final SketchKind kind;
  private final Merger merger;

  private MergeSlices(Execution x, String type) {
    this.x = x;
    kind = type.equals("cms") ? SketchKind.COUNT_MIN : SketchKind.T_DIGEST;
    merger = kind == SketchKind.COUNT_MIN ? new CountMinMerger(x) : new DigestMerger(x);
  }

  static void bind(Binder binder) {
    CommandTable table = CommandTable.standard();
    binder.bind(
        table.internal("merge_read"), checked(x -> new MergeSlices(x, x.args.text(0)).read()));
    binder.bind(
        table.internal("merge_store"), checked(x -> new MergeSlices(x, x.args.text(1)).store()));
  }

  /** Wraps an internal command, which must add its own work to the log entry's budget. */
  private static CommandFunction checked(CommandFunction function) {
    return Rejection.catching(x -> {
      long lookedAt = x.lookedAt();
      try {
        function.run(x);
      } catch (ArithmeticException overflow) {
        x.result.fail(CountMinCommands.OVERFLOW);
      } catch (IllegalArgumentException | BufferUnderflowException | RdbException damaged) {
        x.result.fail("ERR damaged arguments");
      } finally {
        x.work().addExcess(Work.of(0, x.lookedAt() - lookedAt));
      }
    });
  }

  private void read() {
    Checks.intact(x.args.count() % 2 == 0);
    switch (LongMerge.Step.valueOf(x.args.text(1))) {
      case INSPECT -> inspect();
      case BEGIN -> begin();
      case EXPORT -> export();
      case FOLD -> fold();
    }
  }

  private void inspect() {
    long steps = 0;
    long stateBytes = 0;
    long highest = 0;
    for (int key = FIRST_KEY; key < x.args.count(); key += 2) {
      long word = word(key);
      Merger.Size size = merger.inspect(kind.open(x, key), word);
      steps = Math.max(steps, size.steps());
      stateBytes = Math.max(stateBytes, size.stateBytes());
      highest = Math.max(highest, size.compression());
    }
    x.reply.array(3);
    LongStream.of(steps, stateBytes, highest).forEach(x.reply::integer);
  }

  private void begin() {
    Checks.intact(x.args.count() == FIRST_KEY + 6);
    boolean keepsOwn = kind.find(x, FIRST_KEY) != null && word(FIRST_KEY + 4) == 0;
    merger.begin(FIRST_KEY, word(FIRST_KEY), Math.max(1, word(FIRST_KEY + 2)), keepsOwn);
    reply(merger.state());
  }

  private void export() {
    x.reply.array((x.args.count() - FIRST_KEY) / 2);
    for (int key = FIRST_KEY; key < x.args.count(); key += 2) {
      reply(merger.export(kind.openHeld(x, key), word(key), key + 2 == x.args.count()));
    }
  }

  private void fold() {
    merger.resume(state(FIRST_KEY + 1));
    for (int key = FIRST_KEY + 2; key < x.args.count(); key += 2) {
      if (isState(key + 1)) {
        merger.add(state(key + 1));
      } else {
        merger.add(kind.openHeld(x, key), word(key));
      }
    }
    reply(merger.state());
  }

  private void store() {
    merger.resume(state(2));
    KeyspaceEvents.expire(x, x.args.bytes(0), 0);
    merger.store();
    KeyspaceEvents.ofInternalWrite(x, x.args.text(1) + ".merge", 1);
    SketchReplies.changed(x);
  }

  private long word(int key) {
    return Checks.integer(x, key + 1, CountMinCommands.BAD_WEIGHT);
  }

  private boolean isState(int i) {
    return x.args.length(i) > 0 && x.args.array()[x.args.offset(i)] == LongMerge.STATE;
  }

  private ByteBuffer state(int i) {
    Checks.intact(isState(i));
    return ByteBuffer.wrap(x.args.array(), x.args.offset(i) + 1, x.args.length(i) - 1);
  }

  private void reply(byte[] state) {
    Rejection.unless(x.result.fits(state.length));
    x.reply.bulk(state);
  }
}
