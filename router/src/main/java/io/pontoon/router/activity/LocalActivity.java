package io.pontoon.router.activity;

import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientFields;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.status.KeyRates;
import io.pontoon.router.status.SlowLog;
import io.pontoon.router.status.Statistics;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.NullMarked;

/** Makes this router's own reports. May be called on any thread. */
@NullMarked
final class LocalActivity {
  private static final int CLIENT_VALUE_MAX = 256;

  private record Ranked(ClientRank rank, ClientContext client) {}

  private final RouterLoop first;
  private final Statistics statistics;
  private final KeyRates keyRates;

  LocalActivity(RouterLoop first, Statistics statistics, KeyRates keyRates) {
    this.first = first;
    this.statistics = statistics;
    this.keyRates = keyRates;
  }

  CompletableFuture<Report> report(View view, int count) {
    return switch (view) {
      case SLOWLOG -> slow(statistics.slowLog, count);
      case SLOWREPLIES -> slow(statistics.slowReplies, count);
      case HOTKEYS -> keys(count);
      case CLIENTS -> clients(count);
    };
  }

  private CompletableFuture<Report> slow(SlowLog log, int count) {
    List<SlowLog.Numbered> all = log.newest(Long.MAX_VALUE);
    SlowOrder order = new SlowOrder(first.wallMicros() / 1_000_000);
    return CompletableFuture.completedFuture(
        new Report(
            all.size(), all.stream().sorted(order).limit(count).toList(), List.of(), List.of()));
  }

  private CompletableFuture<Report> keys(int count) {
    long now = first.clockNow();
    return CompletableFuture.completedFuture(
        new Report(keyRates.total(now), List.of(), keyRates.busiest(count, now), List.of()));
  }

  private CompletableFuture<Report> clients(int count) {
    CompletableFuture<Report> report = new CompletableFuture<>();
    Queue<Report.Client> found = new ConcurrentLinkedQueue<>();
    first
        .clients()
        .onEachLoop(
            first,
            loop -> found.addAll(firstClients(loop, count)),
            () -> {
              List<Report.Client> ranked =
                  found.stream()
                      .sorted(Comparator.comparing(Report.Client::rank, ClientRank.FIRST_TO_LAST))
                      .limit(count)
                      .toList();
              report.complete(new Report(first.clients().count(), List.of(), List.of(), ranked));
            });
    return report;
  }

  /**
   * Returns the {@code count} top-ranked clients of a loop. A loop may have very many clients, so a
   * description is built only for the returned ones.
   */
  private static List<Report.Client> firstClients(RouterLoop loop, int count) {
    Queue<Ranked> lastFirst =
        new PriorityQueue<>(
            Comparator.comparing(Ranked::rank, ClientRank.FIRST_TO_LAST.reversed()));
    loop.forEachClient(client -> {
      lastFirst.add(new Ranked(ClientRank.of(client), client));
      if (lastFirst.size() > count) {
        lastFirst.remove();
      }
    });
    return lastFirst.stream()
        .map(each -> new Report.Client(each.rank, ClientFields.line(each.client, CLIENT_VALUE_MAX)))
        .toList();
  }
}
