package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Admits commands and transactions that are megabytes in size. Such a command reserves the heap
 * that it may need until its reply. The client's other commands wait meanwhile, because they could
 * overtake a command that is sent in pieces. One for each loop.
 */
@NullMarked
final class LargeCommands {
  /** Heap for the offsets of one argument, in all their copies. */
  private static final int ARGUMENT_COST = 32;

  /** Heap for one key of a command that may become a transaction. */
  private static final int KEY_COST = 256;

  private final RouterLoop loop;
  private final LargeLimits limits;

  LargeCommands(RouterLoop loop) {
    this.loop = loop;
    this.limits = loop.clusterClient().large();
  }

  /** Returns the error if a command that has passed the gate is large and must be refused. */
  @Nullable String refusal(Request request) {
    ClientContext client = request.client();
    Args args = request.args();
    if (request.spec().has(Trait.EXECUTES_QUEUE) && client.transaction().heap() > 0) {
      client.awaitLarge(request.reply(), client.transaction().takeHeap());
      return null;
    }
    int from = limits.largeFrom();
    if (args.array().length <= from / 2
        || CommandCodec.sizeBound(args) <= from
        || client.transaction().queues(request.spec())) {
      return null;
    }
    String tooLarge = loop.clusterClient().transfers().sizeRefusal(CommandCodec.sizeBound(args));
    if (tooLarge != null) {
      return tooLarge;
    }
    long heap = heap(request);
    if (!limits.take(heap)) {
      return limits.refusal(heap);
    }
    client.awaitLarge(request.reply(), heap);
    return null;
  }

  /**
   * Estimates the heap that the command needs. A plain command with one key is sent from the array
   * that it was read into.
   */
  private static long heap(Request request) {
    ClientContext client = request.client();
    CommandSpec spec = request.spec();
    Args args = request.args();
    long keys = 0;
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, args); cursor.next(); ) {
      keys++;
    }
    boolean plain =
        keys == 1
            && spec.route() != CommandSpec.Route.ROUTER
            && client.state().keyspace() == null
            && client.numbers() == null;
    int copies = !plain ? LargeLimits.COPIES : client.state().database == 0 ? 1 : 2;
    return args.array().length
        + (copies - 1L) * CommandCodec.sizeBound(args)
        + (long) ARGUMENT_COST * args.count()
        + KEY_COST * keys;
  }
}
