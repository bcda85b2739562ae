package io.pontoon.router.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.common.search.catalog.QueryKind;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Deletes the documents of an index in batches, before the index is dropped. After a failure the
 * index is still there, so the command can be repeated.
 */
@NullMarked
final class DocumentDeletion {
  private static final int KEYS_OF_BATCH = 2048;

  private final SearchCall call;
  private final KnownIndex index;
  private final Runnable then;
  private final ArrayDeque<List<byte[]>> batches = new ArrayDeque<>();
  private boolean hasMore = true;

  DocumentDeletion(SearchCall call, KnownIndex index, Runnable then) {
    this.call = call;
    this.index = new KnownIndex(index.entry().backfilled(), index.definition());
    this.then = then;
  }

  void next() {
    List<byte[]> batch = batches.poll();
    if (batch != null) {
      call.execute("del", Args.of(batch), this::deleted);
    } else if (hasMore) {
      List<String> limit = List.of(Integer.toString(KEYS_OF_BATCH));
      call.scatter(index, QueryKind.KEYS, limit, new byte[0], this::listed);
    } else {
      then.run();
    }
  }

  private void deleted(byte[] reply) {
    call.onWritten();
    call.later(this::next);
  }

  private void listed(List<byte[]> results) {
    hasMore = false;
    for (byte[] result : results) {
      List<byte[]> keys = new ArrayList<>();
      for (ByteReader from = new ByteReader(result, 0, result.length); from.hasMore(); ) {
        keys.add(Database.named(0, SearchCall.bytes(index.entry().keyPrefix() + from.nextText())));
      }
      hasMore |= keys.size() == KEYS_OF_BATCH;
      RouteTable routes = call.context().loop.clusterClient().table();
      Map<Integer, List<byte[]>> byGroup = new TreeMap<>();
      keys.forEach(
          key -> byGroup.computeIfAbsent(routes.groupOf(key), _ -> new ArrayList<>()).add(key));
      batches.addAll(byGroup.values());
    }
    next();
  }
}
