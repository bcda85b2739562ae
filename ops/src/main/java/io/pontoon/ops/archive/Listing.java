package io.pontoon.ops.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The text of {@code pontoon archive list}. */
@NullMarked
public final class Listing {
  private final Catalog catalog;
  private final Consumer<String> out;
  private final List<IOException> problems;

  private Listing(Catalog catalog, Consumer<String> out) {
    this.catalog = catalog;
    this.out = out;
    this.problems = new ArrayList<>(catalog.problems());
  }

  /** Prints a timeline, and returns the problems of the objects that it has read. */
  public static List<IOException> print(Catalog catalog, Consumer<String> out) throws IOException {
    Listing listing = new Listing(catalog, out);
    listing.print();
    return listing.problems;
  }

  private void print() throws IOException {
    List<Base> bases = catalog.bases();
    out.accept(
        "timeline "
            + catalog.timeline().id()
            + (bases.isEmpty() ? "" : " of cluster " + bases.getLast().manifest().cluster()));
    Range restorable = null;
    List<String> missing = new ArrayList<>();
    Range before = null;
    for (Range range : catalog.ranges()) {
      if (restorable != null && before != null && !before.missingBefore(range).isEmpty()) {
        missing.add(before.missingBefore(range));
      }
      if (!range.bases().isEmpty()) {
        if (restorable != null) {
          printGap(restorable, Times.shown(range.bases().getFirst().name().time()), missing);
        }
        print(range);
        restorable = range;
      }
      before = range;
    }
    if (restorable == null) {
      out.accept(
          problems.isEmpty()
              ? "  nothing can be restored: there is no base"
              : "  no base can be read");
    } else if (catalog.ranges().getLast().bases().isEmpty()) {
      printGap(restorable, "the next base", missing);
    }
  }

  private void printGap(Range after, String end, List<String> missing) {
    String cause = missing.isEmpty() ? "the log was not archived" : String.join(", ", missing);
    out.accept("  gap    " + Times.shown(after.end()) + " to " + end + ": " + cause);
    missing.clear();
  }

  private void print(Range range) throws IOException {
    out.accept(
        "  range  "
            + Times.shown(range.bases().getFirst().name().time())
            + " to "
            + Times.shown(range.end()));
    for (Base base : range.bases()) {
      out.accept(
          String.format(
              Locale.ROOT,
              "    base   %s  %,d keys, %,d bytes",
              Times.shown(base.name().time()),
              base.manifest().keys(),
              base.manifest().bytes()));
    }
    for (Pause pause : catalog.pauses(range)) {
      out.accept(
          "    pause  %s to %s: no points were taken; its writes are in the point at its end"
              .formatted(Times.shown(pause.from()), Times.shown(pause.to())));
    }
    catalog.flushes(
        range,
        flush ->
            out.accept(
                "    flush  "
                    + Times.shown(flush.cut().time())
                    + "  "
                    + flush.command()
                    + "  --before-flush "
                    + flush.id()),
        problems::add);
  }
}
