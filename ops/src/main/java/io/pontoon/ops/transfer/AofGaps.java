package io.pontoon.ops.transfer;

import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.command.Replay;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the effects of writes that an AOF does not record, during the first pass over it. There is
 * no server to copy such keys from, so a file with lost data is refused, and results that may
 * differ are reported.
 */
@NullMarked
final class AofGaps implements Consumer<SourceCommand> {
  private static final String REMEDY = "run BGREWRITEAOF first, or import from the server";

  /**
   * The maximum size of {@code headers}. Further filters need not be tracked, because a file with
   * that many cuckoo filters without data is refused anyway.
   */
  private static final int HEADERS_MAX = 1_000;

  private final TransferReport report;
  private final boolean skips;
  private final Set<Replay> replayed = EnumSet.noneOf(Replay.class);
  private final Set<String> gaps = new TreeSet<>();

  /**
   * The cuckoo filters whose header has been read, but whose data has not. In a rewritten AOF, the
   * data follows the header.
   */
  private final Set<Key> headers = new HashSet<>();

  AofGaps(ImportOptions options, TransferReport report) {
    this.report = report;
    this.skips = options.has(ImportOptions.Flag.SKIP_UNSUPPORTED);
  }

  @Override
  public void accept(SourceCommand command) {
    Replay replay = Replay.of(command);
    replayed.add(replay);
    if (Replay.lacksTime(command) && command.words().size() > 1) {
      report.unsupported(
          "times of samples, which the AOF lacks for %s without a timestamp; %s"
              .formatted(command.name(), REMEDY),
          Words.shown(command.words().get(1)),
          skips);
    } else if (!Replay.isChunk(command)) {
      replay.gap(command).ifPresent(gaps::add);
    } else if (command.number(2) != 1) {
      headers.remove(new Key(0, command.words().get(1)));
    } else if (headers.size() < HEADERS_MAX) {
      headers.add(new Key(0, command.words().get(1)));
    }
  }

  /** Called at the end of the file, to report the cuckoo filters whose data never followed. */
  void finish() {
    for (Key key : headers) {
      report.unsupported(
          "contents of cuckoo filters, which the AOF lacks for CF.LOADCHUNK; " + REMEDY,
          key,
          skips);
    }
  }

  /** Prints how the imported data may differ from that of the server which wrote the file. */
  void describe(Defaults.Values inPontoon, Consumer<String> out) {
    List<String> defaults = replayed.stream().flatMap(each -> each.defaults().stream()).toList();
    if (!defaults.isEmpty()) {
      out.accept(
          "note: an AOF does not record its server's defaults, so its commands use Pontoon's: %s. If the server had others, set them with CONFIG SET, or %s"
              .formatted(
                  defaults.stream().map(inPontoon::shown).collect(Collectors.joining(", ")),
                  REMEDY));
    }
    gaps.forEach(gap ->
        out.accept(
            "note: keys may differ from the server's, because %s; %s".formatted(gap, REMEDY)));
  }
}
