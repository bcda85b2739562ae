package io.pontoon.router.activity;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Questions;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.status.KeyRates;
import io.pontoon.router.status.Statistics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Collects a {@link View} from all processes that serve clients, and answers their requests. May be
 * called on any thread.
 */
@NullMarked
public final class ClusterActivity {
  public static final int COUNT_MAX = 1_000;

  /**
   * The most entries that all processes together send for one survey. Each process is asked for
   * fewer entries if the sum would be higher.
   */
  private static final int ENTRIES_MAX = 10_000;

  private static final int SURVEYS_MAX = 16;
  private static final long PATIENCE_NANOS = 1_000_000_000;
  private static final String SUBJECT = "activity";

  private record Peers(
      String self, Questions questions, Supplier<List<Member>> members, BooleanSupplier knowsAll) {}

  private final RouterLoop first;
  private final KeyRates keyRates;
  private final LocalActivity local;
  private final AtomicInteger surveys = new AtomicInteger();
  private volatile @Nullable Peers peers;

  public ClusterActivity(RouterLoop first, Statistics statistics) {
    this.first = first;
    this.keyRates = new KeyRates(first.clockNow());
    this.local = new LocalActivity(first, statistics, keyRates);
  }

  public KeyRates keyRates() {
    return keyRates;
  }

  /**
   * Starts sending and answering requests over this gossip network.
   *
   * @param knowsAll whether {@code members} returns the complete member list of the cluster yet
   */
  public void join(
      GossipNetwork network, Supplier<List<Member>> members, BooleanSupplier knowsAll) {
    Questions questions =
        network.questions(SUBJECT, first.scheduler(), first.wallMicros(), this::answer);
    peers = new Peers(network.self(), questions, members, knowsAll);
  }

  private CompletableFuture<byte[]> answer(byte[] question) {
    Report.Request request = MessageCodec.decode(Report.Request.class, question);
    return local
        .report(request.view(), Math.clamp(request.count(), 0, COUNT_MAX))
        .thenApply(ClusterActivity::encode);
  }

  /** Leaves out the last entries if the report is too long for a frame. */
  static byte[] encode(Report report) {
    byte[] bytes = MessageCodec.encode(report);
    return Questions.fits(bytes) ? bytes : encode(report.first(report.size() / 2));
  }

  /**
   * Collects a view from all processes. Call it on {@code loop}; the result completes there too,
   * within a second. Returns null if too many surveys are in progress.
   */
  public @Nullable CompletableFuture<Survey> survey(RouterLoop loop, View view, int count) {
    if (surveys.incrementAndGet() > SURVEYS_MAX) {
      surveys.decrementAndGet();
      return null;
    }
    RouteTable routes = loop.clusterClient().table();
    Peers known = peers;
    List<Source> sources = sources(known, routes);
    int each = Math.min(count, Math.max(1, ENTRIES_MAX / sources.size()));
    List<CompletableFuture<Survey.Part>> parts = new ArrayList<>();
    for (Source source : sources) {
      parts.add(ask(loop, known, source, new Report.Request(view, each)));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    loop.later(
        PATIENCE_NANOS,
        () -> {
          for (int i = 0; i < parts.size(); i++) {
            parts.get(i).complete(Survey.Part.silent(sources.get(i)));
          }
        });
    return all.handleAsync(
        (_, _) -> {
          surveys.decrementAndGet();
          List<Survey.Part> found = parts.stream().map(CompletableFuture::join).toList();
          parts.clear(); // the timer must not keep the reports until it fires
          SlowOrder order = new SlowOrder(loop.wallMicros() / 1_000_000);
          return new Survey(view, count, order, routes, found);
        },
        loop.waking());
  }

  private static List<Source> sources(@Nullable Peers known, @Nullable RouteTable routes) {
    List<Source> sources = new ArrayList<>();
    if (known != null) {
      sources.addAll(Source.all(known.members.get(), routes == null ? null : routes.map()));
    }
    String self = known == null ? "self" : known.self;
    if (sources.stream().noneMatch(source -> source.member().equals(self))) {
      sources.add(new Source(0, self, "", ""));
    }
    if (known == null || routes == null || !known.knowsAll.getAsBoolean()) {
      sources.add(Source.UNKNOWN);
    }
    return sources;
  }

  private CompletableFuture<Survey.Part> ask(
      RouterLoop loop, @Nullable Peers known, Source source, Report.Request request) {
    if (!source.obstacle().isEmpty()) {
      return CompletableFuture.completedFuture(new Survey.Part(source, null, source.obstacle()));
    }
    CompletableFuture<Report> report;
    if (known == null || source.member().equals(known.self)) {
      report = local.report(request.view(), request.count());
    } else {
      // Open a link to the node. Gossip opens only a few links itself, but it also uses the links
      // that router loops have opened.
      loop.clusterClient().admin().connect(source.node());
      report =
          known
              .questions
              .ask(source.member(), MessageCodec.encode(request), PATIENCE_NANOS)
              .thenApply(bytes -> MessageCodec.decode(Report.class, bytes));
    }
    return report.handle((found, failure) ->
        failure == null ? new Survey.Part(source, found, "") : Survey.Part.silent(source));
  }
}
