package io.pontoon.router.audit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One event of the audit log.
 *
 * @param command null for a login
 * @param reason an error code or a fixed word, never the text of an error, which may quote a value
 */
@NullMarked
public record AuditRecord(
    Actor actor, @Nullable Command command, Outcome outcome, @Nullable String reason) {
  /** The reason for denying a command of a client that has not logged in. */
  public static final String UNAUTHENTICATED = "unauthenticated";

  private static final int USER_BYTES_MAX = 256;
  private static final Pattern CODE = Pattern.compile("[A-Z]{3,16}");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  public enum Outcome {
    OK,
    /** A login has failed. */
    REFUSED,
    /** The user may not execute the command. */
    DENIED,
    /** The command has failed, and was not executed. */
    ERROR,
    /** The command may have been executed. */
    UNKNOWN
  }

  /**
   * The parts of a command that may be logged.
   *
   * @param context {@code multi} or {@code script}; null for a command by itself
   * @param isChange whether it changes the cluster when it succeeds
   */
  public record Command(
      String name,
      List<String> arguments,
      int database,
      @Nullable String context,
      boolean isChange) {
    public static Command named(String name) {
      return new Command(name, List.of(), 0, null, false);
    }

    Command withoutArguments() {
      return new Command(name, List.of(), database, context, isChange);
    }
  }

  public static AuditRecord login(Actor actor) {
    return new AuditRecord(actor, null, Outcome.OK, null);
  }

  public static AuditRecord refusedLogin(Actor actor, String reason) {
    return new AuditRecord(actor, null, Outcome.REFUSED, reason);
  }

  public static AuditRecord denied(Actor actor, Command command, String reason) {
    return new AuditRecord(actor, command, Outcome.DENIED, reason);
  }

  /** Returns the first word of an error if it is a code, and otherwise {@code ERR}. */
  public static String codeOf(String error) {
    int space = error.indexOf(' ');
    String word = space < 0 ? error : error.substring(0, space);
    return CODE.matcher(word).matches() ? word : "ERR";
  }

  /** Whether the cluster has been changed, or may have been. */
  boolean isChange() {
    return command != null
        && command.isChange
        && (outcome == Outcome.OK || outcome == Outcome.UNKNOWN);
  }

  /**
   * Returns the key under which repeats of this record are counted in a summary. The key is this
   * record with {@code from} as its actor, and without the command's arguments.
   */
  AuditRecord summarized(Actor from) {
    return new AuditRecord(
        from, command == null ? null : command.withoutArguments(), outcome, reason);
  }

  /** One line of ASCII, for {@code count} events between two Unix times in milliseconds. */
  String toJson(long first, long last, long count) {
    JsonObject json = new JsonObject();
    json.addProperty("time", TIME.format(Instant.ofEpochMilli(first)));
    json.addProperty("event", command == null ? "login" : "command");
    json.addProperty("outcome", outcome.name().toLowerCase(Locale.ROOT));
    json.addProperty("user", actor.user() == null ? null : text(actor.user(), USER_BYTES_MAX));
    json.addProperty("address", actor.address());
    json.addProperty("via", actor.via());
    addIfKnown(json, "server", actor.server());
    if (command != null) {
      json.addProperty("command", command.name);
      if (!command.arguments.isEmpty()) {
        JsonArray arguments = new JsonArray();
        command.arguments.forEach(each -> arguments.add(text(each, each.length())));
        json.add("arguments", arguments);
      }
      json.addProperty("db", command.database);
      addIfKnown(json, "context", command.context);
    }
    addIfKnown(json, "reason", reason);
    if (count > 1) {
      json.addProperty("count", count);
      json.addProperty("until", TIME.format(Instant.ofEpochMilli(last)));
    }
    return ascii(json.toString());
  }

  private static void addIfKnown(JsonObject json, String name, @Nullable String value) {
    if (value != null) {
      json.addProperty(name, value);
    }
  }

  private static String text(String bytes, int max) {
    return new String(
        bytes.substring(0, Math.min(bytes.length(), max)).getBytes(ISO_8859_1), UTF_8);
  }

  /**
   * Escapes non-ASCII and control characters. Some readers also end a line at U+0085, and terminals
   * interpret other control characters.
   */
  private static String ascii(String json) {
    StringBuilder line = new StringBuilder(json.length());
    for (int i = 0; i < json.length(); i++) {
      char each = json.charAt(i);
      if (each <= '~') {
        line.append(each);
      } else {
        line.append("\\u").append(HexFormat.of().toHexDigits(each));
      }
    }
    return line.toString();
  }
}
