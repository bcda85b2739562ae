package io.pontoon.router.search;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.Countdown;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Appends a fence to the logs of a query's groups; see {@link StepReply.Status#FENCE}. */
@NullMarked
final class Fence {
  private final SearchCall call;
  private final List<GroupSlots> groups;
  private final Runnable answered;
  private final long sentAt;
  private @Nullable Failure failure;
  private boolean hasMoved;

  /** {@code then} is called when all groups have answered. */
  Fence(SearchCall call, List<GroupSlots> groups, Consumer<Fence> then) {
    this.call = call;
    this.groups = groups;
    this.sentAt = call.now();
    this.answered = new Countdown(groups.size(), () -> then.accept(this));
  }

  void send() {
    SearchContext context = call.context();
    for (GroupSlots each : groups) {
      Answer answer = new Answer(each.group());
      GroupLink link = context.loop.clusterClient().link(each.group());
      if (!link.add(
          context.step.id(),
          CommandCodec.ORDERED_READ,
          true,
          new ClientReads(),
          new Args(),
          answer,
          sentAt)) {
        answer.onError(Failure.busy(each.group()));
      }
    }
  }

  @Nullable Failure failure() {
    return failure;
  }

  boolean hasMoved() {
    return hasMoved;
  }

  private final class Answer implements ReplySink {
    private final int group;

    Answer(int group) {
      this.group = group;
    }

    @Override
    public void onReply(byte[] from, int at, int length) {
      if (ReplyScan.isError(from, at)) {
        onError(Failure.ofReply(from, at));
      } else {
        call.answered(group, call.now() - sentAt);
        answered.run();
      }
    }

    @Override
    public void onError(Failure cause) {
      // Reads go on while a disk is full, so the query then uses the time of the last log entry.
      if (cause.kind() != Failure.Kind.MISCONF) {
        failure = cause.isIndeterminate() ? Failure.silent(group) : cause;
      }
      answered.run();
    }

    @Override
    public void onMoved() {
      hasMoved = true;
      answered.run();
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }
}
