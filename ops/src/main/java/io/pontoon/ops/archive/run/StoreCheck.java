package io.pontoon.ops.archive.run;

import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Branch;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Timeline;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the store still has the objects that the newest restorable point needs. Each round
 * reads the newest manifest and log object. It also advances two scans by a bounded amount: one
 * lists the names of the log objects, and the other reads the content of the snapshot pieces and
 * log objects.
 */
@NullMarked
final class StoreCheck {
  private static final int PAGES_MAX = 10;
  private static final int READS_MAX = 100;

  /** The average number of bytes read in a round. It is small because downloads are billed. */
  private static final long READ_BYTES = 2 << 20;

  private final Timeline timeline;
  private @Nullable LogName listedUpTo;
  private @Nullable BaseName readBase;
  private int readPieces;
  private String readUpTo = "";
  private long allowance;

  StoreCheck(Timeline timeline) {
    this.timeline = timeline;
  }

  /**
   * Does one round of checks, and throws what a restore of the newest point would throw.
   *
   * @throws DivergedException if another cluster has written to the timeline
   */
  void round(Base base, LogName head) throws IOException {
    timeline.base(base.name());
    timeline.log(head);
    checkPieceNames(base);
    checkLogNames(base, head);
    if (!base.name().equals(readBase)) {
      readBase = base.name();
      readPieces = 0;
      readUpTo = LogName.prefix(base.name().sequence());
    }
    allowance = Math.min(allowance, 0) + READ_BYTES;
    checkContent(base, head);
  }

  private void checkPieceNames(Base base) throws IOException {
    Set<String> listed = timeline.names(base.name().toString(), "").collect(Collectors.toSet());
    for (Manifest.Part part : base.manifest().parts()) {
      for (int number = 0; number < part.hashes().size(); number++) {
        if (!listed.contains(base.name().piece(part.group(), number))) {
          timeline.piece(base, part, number);
        }
      }
    }
  }

  private void checkLogNames(Base base, LogName head) throws IOException {
    for (int pages = 0; pages < PAGES_MAX; pages++) {
      LogName before = listedUpTo;
      List<LogName> page = page(before == null ? "" : before.toString());
      listedUpTo = page.isEmpty() ? null : page.getLast();
      if (page.isEmpty()) {
        return;
      }
      Branch branch =
          Branch.find(timeline, Stream.concat(Stream.ofNullable(before), page.stream()).toList());
      if (branch != null) {
        throw new DivergedException(branch.second());
      }
      for (LogName name : page) {
        long last = Math.max(before == null ? 0 : before.sequence(), base.name().sequence() - 1);
        if (name.sequence() > last + 1 && name.sequence() <= head.sequence()) {
          checkUnlisted(name, last);
        }
        before = name;
      }
    }
  }

  /**
   * Requests by name each log object that a listing lacks, because the listing may merely be stale.
   */
  private void checkUnlisted(LogName after, long listed) throws IOException {
    LogName name = after;
    for (int reads = 0; name != null && name.sequence() > listed && reads < READS_MAX; reads++) {
      name = LogName.parse(timeline.log(name).header().previous());
    }
  }

  private List<LogName> page(String after) throws IOException {
    return timeline.firstNames("log/", after).stream()
        .map(LogName::parse)
        .filter(Objects::nonNull)
        .toList();
  }

  private void checkContent(Base base, LogName head) throws IOException {
    int reads = 0;
    int position = 0;
    for (Manifest.Part part : base.manifest().parts()) {
      for (int number = 0; number < part.hashes().size(); number++) {
        if (position++ == readPieces) {
          if (allowance <= 0 || reads++ == READS_MAX) {
            return;
          }
          allowance -= timeline.piece(base, part, number).length;
          readPieces++;
        }
      }
    }
    List<LogName> page = page(readUpTo);
    for (int i = 0; i < page.size() && page.get(i).sequence() < head.sequence(); i++) {
      if (allowance <= 0 || reads++ >= READS_MAX) {
        return;
      }
      readUpTo = page.get(i).toString();
      allowance -= timeline.log(page.get(i)).fragments().remaining();
    }
    if (page.isEmpty() || page.getLast().sequence() >= head.sequence()) {
      readBase = null;
    }
  }
}
