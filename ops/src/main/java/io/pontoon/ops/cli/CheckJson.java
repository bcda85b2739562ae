package io.pontoon.ops.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.pontoon.node.check.CheckReport;
import io.pontoon.node.check.CheckReport.Finding;
import io.pontoon.node.check.CheckReport.GroupState;
import io.pontoon.node.snapshot.SnapshotFile;
import io.pontoon.node.wal.WalReport;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** What {@code pontoon check} found, for programs. Whatever is not known is null. */
final class CheckJson {
  private CheckJson() {}

  static String of(CheckReport report) {
    return object(report, CheckJson::report) + "\n";
  }

  private static void report(JsonObject json, CheckReport report) {
    json.addProperty("directory", report.directory());
    json.addProperty("clean", report.clean());
    json.addProperty("cluster", report.identity() == null ? null : report.identity().cluster());
    json.addProperty("node", report.identity() == null ? null : report.identity().node());
    json.add(
        "map",
        object(
            report.map(),
            (to, map) -> {
              to.addProperty("epoch", map.epoch());
              to.addProperty("nodes", map.nodes());
              to.addProperty("groups", map.groups());
            }));
    json.add("log", object(report.log(), CheckJson::log));
    json.add("snapshots", objects(report.snapshots(), CheckJson::snapshot));
    json.add("groups", objects(report.groups(), CheckJson::group));
    json.add("keys", object(report.keys(), CheckJson::keys));
    json.add("findings", objects(report.findings(), CheckJson::finding));
  }

  private static void log(JsonObject json, WalReport log) {
    json.add(
        "files",
        objects(
            log.segments(),
            (to, segment) -> {
              to.addProperty("file", segment.file());
              to.addProperty("bytes", segment.bytes());
              to.addProperty("records", segment.records());
              to.addProperty("end", segment.end());
            }));
    json.add(
        "tail",
        object(
            log.tail(),
            (to, tail) -> {
              to.addProperty("file", tail.file());
              to.addProperty("offset", tail.offset());
              to.addProperty("closed", tail.closed());
              to.addProperty("torn", tail.torn());
            }));
  }

  private static void snapshot(JsonObject json, SnapshotFile snapshot) {
    json.addProperty("file", snapshot.file());
    json.addProperty("group", snapshot.id().group());
    snapshotPosition(json, snapshot);
    json.addProperty("blocks", snapshot.blocks());
    json.addProperty("intact", snapshot.intact());
  }

  private static void snapshotPosition(JsonObject json, SnapshotFile snapshot) {
    json.addProperty("index", snapshot.id().index());
    json.addProperty("term", snapshot.id().term());
    json.addProperty("bytes", snapshot.bytes());
  }

  private static void group(JsonObject json, GroupState group) {
    json.addProperty("group", group.group());
    json.add("log", object(group.log(), CheckJson::groupLog));
    json.add("snapshot", object(group.snapshot(), CheckJson::snapshotPosition));
    json.add("otherNodes", array(group.elsewhere(), JsonPrimitive::new));
  }

  private static void groupLog(JsonObject json, WalReport.GroupLog log) {
    json.addProperty("term", log.term());
    json.addProperty("vote", log.votedFor());
    json.addProperty("termAndVoteKnown", log.stateKnown());
    json.addProperty("mark", log.markIndex());
    json.addProperty("first", log.markIndex() + 1);
    json.addProperty("last", log.lastIndex());
    json.add("missing", objects(log.missing(), CheckJson::range));
  }

  private static void range(JsonObject json, WalReport.Range range) {
    json.addProperty("first", range.first());
    json.addProperty("last", range.last());
  }

  private static void keys(JsonObject json, CheckReport.Keys keys) {
    json.addProperty("checked", keys.checked());
    json.addProperty("groups", keys.groups());
    json.add("uncheckedGroups", array(keys.unchecked(), JsonPrimitive::new));
    json.add("damaged", objects(keys.damaged(), CheckJson::damagedKey));
  }

  private static void damagedKey(JsonObject json, CheckReport.DamagedKey damaged) {
    byte[] key = damaged.finding().key().getBytes(StandardCharsets.ISO_8859_1);
    json.addProperty("group", damaged.group());
    json.addProperty("database", damaged.finding().database());
    json.addProperty("key", new String(key, StandardCharsets.UTF_8));
    json.addProperty("quoted", damaged.finding().quotedKey());
    json.addProperty("what", damaged.finding().problem());
  }

  private static void finding(JsonObject json, Finding finding) {
    json.addProperty("severity", finding.severity().name().toLowerCase(Locale.ROOT));
    json.addProperty("file", finding.file());
    json.addProperty("from", finding.from() < 0 ? null : finding.from());
    json.addProperty("to", finding.to() < 0 ? null : finding.to());
    json.addProperty("what", finding.what());
    json.add("held", array(finding.held(), JsonPrimitive::new));
    json.add("lost", array(finding.lost(), JsonPrimitive::new));
    json.addProperty("todo", finding.todo());
  }

  /** Returns null for null. */
  private static <T> JsonObject object(T value, BiConsumer<JsonObject, T> members) {
    if (value == null) {
      return null;
    }
    JsonObject json = new JsonObject();
    members.accept(json, value);
    return json;
  }

  private static <T> JsonArray objects(List<T> values, BiConsumer<JsonObject, T> members) {
    return array(values, value -> object(value, members));
  }

  /** Returns null for null. */
  private static <T> JsonArray array(List<T> values, Function<T, JsonElement> element) {
    if (values == null) {
      return null;
    }
    JsonArray json = new JsonArray();
    values.forEach(value -> json.add(element.apply(value)));
    return json;
  }
}
