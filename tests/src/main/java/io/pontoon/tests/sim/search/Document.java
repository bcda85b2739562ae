package io.pontoon.tests.sim.search;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One key, and the history of the writes to it. A single client writes it, one at a time. */
@NullMarked
final class Document {
  static final String PREFIX = "find";

  private final String key;
  private final boolean isJson;
  private final List<Version> versions = new ArrayList<>();

  /** The document after one write, and what its client knows about that write's outcome. */
  static final class Version {
    static final long NEVER = Long.MAX_VALUE;

    /**
     * The version's number, from which all fields are derived. Unique in a world, and 0 for a
     * deletion.
     */
    final int number;

    long sent = NEVER;
    long acknowledged = NEVER;
    boolean isRefused;

    Version(int number) {
      this.number = number;
    }

    boolean exists() {
      return number != 0;
    }
  }

  Document(String key, boolean isJson) {
    this.key = key;
    this.isJson = isJson;
    Version absent = add(0);
    absent.sent = -1;
    absent.acknowledged = -1;
  }

  String key() {
    return key;
  }

  boolean isJson() {
    return isJson;
  }

  Version add(int number) {
    versions.add(new Version(number));
    return versions.getLast();
  }

  /** Whether a write has an unknown outcome, and could overwrite any later one. */
  boolean isInDoubt() {
    Version last = versions.getLast();
    return !last.isRefused && last.acknowledged == Version.NEVER;
  }

  /** The versions that a query may see between these two times. */
  List<Version> visible(long from, long to) {
    List<Version> visible = new ArrayList<>();
    for (Version version : versions.reversed()) {
      if (!version.isRefused && version.sent <= to) {
        visible.add(version);
        if (version.acknowledged < from) {
          break;
        }
      }
    }
    return visible;
  }

  /** The command that writes a version. */
  String[] command(Version version) {
    if (!version.exists()) {
      return new String[] {"DEL", key};
    }
    return isJson ? Fields.json(key, version.number) : Fields.hash(key, version.number);
  }
}
