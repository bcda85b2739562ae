package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.Reply;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes one verb or command and exits, for use in scripts. The session uses RESP3 if the output
 * is JSON.
 */
@NullMarked
public final class OneShot {
  /** A verb, with the bounds on its number of arguments. */
  public record Verb(String arguments, int least, int most, String description) {}

  /** The verbs by name, in the order of the help. */
  public static final Map<String, Verb> VERBS = verbs();

  private final CommandTarget session;
  private final @Nullable Shell shell;
  private final PrintStream out;
  private final boolean json;

  public OneShot(ShellSession session, Shell shell, PrintStream out, boolean json) {
    this.session = session;
    this.shell = shell;
    this.out = out;
    this.json = json;
  }

  /** Executes only the {@link #VERBS}, over HTTP. */
  public OneShot(RestSession session, PrintStream out, boolean json) {
    this.session = session;
    this.shell = null;
    this.out = out;
    this.json = json;
  }

  private static Map<String, Verb> verbs() {
    Map<String, Verb> verbs = new LinkedHashMap<>();
    int any = Integer.MAX_VALUE;
    verbs.put("set", new Verb("KEY VALUE [OPTION...]", 2, any, "Set a key; SET's options apply."));
    verbs.put("get", new Verb("KEY [LEVEL]", 1, 2, "Print the value of a key."));
    verbs.put("delete", new Verb("KEY...", 1, any, "Delete keys."));
    verbs.put("range-scan", new Verb("PREFIX", 1, 1, "List keys with a prefix, and their values."));
    verbs.put("status", new Verb("", 0, 0, "Show the nodes and the groups."));
    verbs.put("leader", new Verb("[GROUP]", 0, 1, "Show the leader of the cluster or a group."));
    return verbs;
  }

  /** Whether the word is a verb or a command. */
  public static boolean isKnown(String word) {
    return VERBS.containsKey(word) || CommandHelp.find(List.of(word)).isPresent();
  }

  /**
   * Executes a verb, or any other words as a command; returns the exit code.
   *
   * @param limit the most keys that {@code range-scan} lists
   */
  public int run(List<String> typed, int limit, PrintStream errors) throws StartupException {
    List<String> words = typed.stream().map(Words::bytes).toList();
    List<String> arguments = words.subList(1, words.size());
    switch (words.getFirst()) {
      case "set" -> set(arguments);
      case "get" -> get(arguments);
      case "delete" -> {
        Reply count = ask("DEL", arguments);
        print(ReplyJson.object("deleted", ReplyJson.of(count)), "deleted " + count.text());
      }
      case "range-scan" -> scan(arguments.getFirst(), limit, errors);
      case "status" -> status();
      case "leader" -> {
        Reply leader = ask("LEADER", arguments);
        print(ReplyJson.of(leader), leader.utf8());
      }
      default -> {
        if (shell == null) {
          throw RestSession.needsRedisPort("this command");
        }
        Shell.Outcome outcome = shell.execute(words);
        shell.requireNoTransaction();
        return outcome == Shell.Outcome.FAILED ? 1 : 0;
      }
    }
    return 0;
  }

  private void set(List<String> arguments) throws StartupException {
    Reply reply = ask("SET", arguments);
    if (reply.isNil() && arguments.stream().skip(2).noneMatch("GET"::equalsIgnoreCase)) {
      throw new StartupException("not set: the key does not meet the condition NX or XX");
    }
    print(ReplyJson.object("result", ReplyJson.of(reply)), ReplyText.scalar(reply));
  }

  private void get(List<String> arguments) throws StartupException {
    Reply key = bulk(arguments.getFirst());
    Reply value = ask("GET", arguments);
    if (json) {
      out.println(ReplyJson.print(entry(key, value)));
    } else if (!value.isNil()) {
      out.writeBytes(value.bytes());
      out.println();
    }
    if (value.isNil()) {
      throw new StartupException("key not found: " + ReplyText.label(key));
    }
  }

  private void status() throws StartupException {
    if (session instanceof RestSession rest) {
      printStatus(rest.status());
      return;
    }
    Reply nodes = ask("NODES", List.of());
    Reply shards = ask("SHARDS", List.of());
    if (json) {
      JsonObject all = ReplyJson.of(ask("CLUSTER", List.of())).getAsJsonObject();
      all.add("nodes", ReplyJson.of(nodes).getAsJsonObject().get("nodes"));
      all.add("shards", ReplyJson.of(shards).getAsJsonObject().get("shards"));
      out.println(ReplyJson.print(all));
    } else {
      out.println(
          NodeTable.of(nodes.texts(), shards.texts()) + "\n\n" + ReplyText.of(List.of(), shards));
    }
  }

  private void printStatus(JsonObject status) {
    StringBuilder text = new StringBuilder();
    for (JsonElement member : status.getAsJsonArray("members")) {
      member
          .getAsJsonObject()
          .asMap()
          .forEach((name, value) -> text.append(name).append('=').append(value).append(' '));
      text.setCharAt(text.length() - 1, '\n');
    }
    print(status, text + "leader=" + status.get("leader") + " term=" + status.get("term"));
  }

  /**
   * Lists the first {@code limit} keys with a prefix, in byte order. Keys are distributed by hash,
   * so this needs a full scan.
   */
  private void scan(String prefix, int limit, PrintStream errors) throws StartupException {
    String pattern = prefix.replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
    TreeSet<String> keys = new TreeSet<>();
    boolean more = false;
    String cursor = "0";
    do {
      List<Reply> page = ask("SCAN", List.of(cursor, "MATCH", pattern, "COUNT", "1000")).parts();
      cursor = page.getFirst().text();
      keys.addAll(page.get(1).texts());
      while (keys.size() > limit) {
        keys.pollLast();
        more = true;
      }
    } while (!cursor.equals("0"));
    printEntries(keys, more);
    if (more && !json) {
      errors.println("pontoon: more than " + limit + " keys match; raise --limit to see them");
    }
  }

  private void printEntries(Set<String> keys, boolean more) throws StartupException {
    int width = keys.stream().mapToInt(key -> ReplyText.label(bulk(key)).length()).max().orElse(0);
    JsonArray entries = new JsonArray();
    for (String key : keys) {
      Reply value = session.call(List.of("GET", key));
      boolean isString = !value.isError() || !value.text().startsWith("WRONGTYPE");
      Reply shown = isString ? checked(value) : ask("TYPE", List.of(key));
      if (shown.isNil()) {
        continue; // deleted since the scan
      }
      if (json) {
        JsonObject entry = ReplyJson.object("key", ReplyJson.of(bulk(key)));
        entry.add(isString ? "value" : "type", ReplyJson.of(shown));
        entries.add(entry);
      } else {
        String label = ReplyText.label(bulk(key));
        String text = isString ? ReplyText.scalar(shown) : "(" + shown.text() + ")";
        out.println(label + " ".repeat(width + 2 - label.length()) + text);
      }
    }
    if (json) {
      JsonObject all = ReplyJson.object("entries", entries);
      all.add("more", new JsonPrimitive(more));
      out.println(ReplyJson.print(all));
    }
  }

  private static JsonObject entry(Reply key, Reply value) {
    JsonObject entry = ReplyJson.object("key", ReplyJson.of(key));
    entry.add("value", ReplyJson.of(value));
    return entry;
  }

  private static Reply bulk(String word) {
    return Reply.of('$', word.getBytes(ISO_8859_1));
  }

  private Reply ask(String name, List<String> arguments) throws StartupException {
    List<String> command = new ArrayList<>(arguments);
    command.addFirst(name);
    return checked(session.call(Shell.withExpiryOption(command)));
  }

  private static Reply checked(Reply reply) throws StartupException {
    if (reply.isError()) {
      throw new StartupException(ReplyText.error(reply));
    }
    return reply;
  }

  private void print(JsonElement asJson, String asText) {
    out.println(json ? ReplyJson.print(asJson) : asText);
  }
}
