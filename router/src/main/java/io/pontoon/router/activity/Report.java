package io.pontoon.router.activity;

import io.pontoon.router.status.KeyRates;
import io.pontoon.router.status.SlowLog;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One router's part of a {@link View}, as a message. Of the three lists, only the one for the
 * requested view has entries.
 *
 * @param total depending on the view: the length of the slow log, the commands with keys per
 *     second, or the number of clients
 */
@NullMarked
record Report(
    long total, List<SlowLog.Numbered> slow, List<KeyRates.Rate> keys, List<Client> clients) {
  /** Asks for the first {@code count} entries of a view. */
  record Request(View view, int count) {}

  /** One client; {@code line} has the format of {@code CLIENT LIST}. */
  record Client(ClientRank rank, String line) {}

  int size() {
    return slow.size() + keys.size() + clients.size();
  }

  Report first(int count) {
    return new Report(total, first(slow, count), first(keys, count), first(clients, count));
  }

  private static <T> List<T> first(List<T> all, int count) {
    return all.subList(0, Math.min(count, all.size()));
  }
}
