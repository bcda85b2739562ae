package io.pontoon.router.script;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.script.ScriptRun;
import io.pontoon.router.transaction.plan.Prefetch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes a script that reads each key of a SCAN page in turn, as tools for monitoring do. Its
 * next calls follow from the page, so they can be prefetched without running the script twice.
 */
@NullMarked
final class PageReads {
  private static final int PAGE_BYTES_MAX = 1 << 20;
  private static final int READS_OF_KEY_MAX = 8;
  private static final int CALLS_MAX = 2048;

  /** The number of keys that the script must read before the reads of the others are predicted. */
  private static final int KEYS_SEEN = 2;

  /**
   * A read that the script has made of the page's first key. {@code key} is the index of that key
   * in {@code args}.
   */
  private record Read(CommandSpec spec, Args args, int key, boolean resp3) {
    Args of(ByteBuffer other) {
      List<byte[]> words = new ArrayList<>(args.count());
      for (int i = 0; i < args.count(); i++) {
        words.add(i == key ? bytes(other) : args.bytes(i));
      }
      return Args.of(words);
    }
  }

  private final KeyCursor cursor = new KeyCursor();
  private final List<Read> reads = new ArrayList<>();

  /** The keys of the last SCAN page; empty once the script has done anything else. */
  private List<ByteBuffer> page = List.of();

  private int current;
  private int prefetched;

  /** Records the reply to each call. Returns whether the next reads should be prefetched. */
  boolean replied(ScriptRun run, byte[] reply) {
    if (run.command().across() == Across.SCAN && reply[0] == '*') {
      int keys = ReplyScan.after(reply, ReplyScan.afterLine(reply, 0));
      page = reply.length <= PAGE_BYTES_MAX ? ReplyScan.strings(reply, keys) : List.of();
      reads.clear();
      current = 0;
      prefetched = KEYS_SEEN;
    } else if (!page.isEmpty() && !follows(run)) {
      page = List.of();
    }
    return current >= prefetched && current < page.size() - 1;
  }

  /** Whether the call reads the current key of the page or the next one. */
  private boolean follows(ScriptRun run) {
    CommandSpec spec = run.command();
    Args args = run.args();
    if (spec.isWrite() || !spec.hasKeys() || !spec.hasWholeKeys(args.count())) {
      return false;
    }
    cursor.reset(spec, args);
    if (!cursor.next()) {
      return false;
    }
    ByteBuffer key =
        ByteBuffer.wrap(args.array(), args.offset(cursor.index()), args.length(cursor.index()));
    if (!key.equals(page.get(current))) {
      return !reads.isEmpty() && ++current < page.size() && key.equals(page.get(current));
    }
    if (current == 0) {
      reads.add(new Read(spec, args.copy(), cursor.index(), run.resp3()));
    }
    return reads.size() <= READS_OF_KEY_MAX;
  }

  /** Adds the reads of the current key and the following ones. */
  void addTo(Prefetch prefetch, Lookahead.Origin origin) {
    int end = Math.min(page.size(), current + CALLS_MAX / reads.size());
    for (prefetched = current; prefetched < end && !prefetch.isFull(); prefetched++) {
      for (Read read : reads) {
        origin.add(prefetch, read.spec, read.of(page.get(prefetched)), read.resp3, true);
      }
    }
  }

  private static byte[] bytes(ByteBuffer slice) {
    byte[] bytes = new byte[slice.remaining()];
    slice.get(slice.position(), bytes);
    return bytes;
  }
}
