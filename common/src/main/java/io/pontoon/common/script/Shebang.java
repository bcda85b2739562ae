package io.pontoon.common.script;

import io.pontoon.common.lua.syntax.Ascii;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The first line of a source, if it begins with {@code #!}. Each method throws {@link
 * ScriptException} when it is wrong.
 */
final class Shebang {
  private static final String ENGINE = "#!lua";
  private static final String FLAGS = "flags=";
  private static final String NAME = "name=";

  private Shebang() {}

  /** The source without it. The line end stays, so that lines keep their numbers. */
  static String body(String source) {
    return source.startsWith("#!") ? source.substring(source.indexOf('\n')) : source;
  }

  /** The flags of an EVAL script. */
  static ScriptFunction ofScript(String source) {
    List<String> flags = new ArrayList<>();
    if (!source.startsWith("#!")) {
      return new ScriptFunction("", null, flags, false);
    }
    List<String> words =
        words(source, "Invalid script shebang", "Invalid engine in script shebang");
    String engine = words.removeFirst();
    require(engine.equals(ENGINE), "Unexpected engine in script shebang: " + engine);
    for (String word : words) {
      require(word.startsWith(FLAGS), "Unknown lua shebang option: " + word);
      if (word.equals(FLAGS)) {
        continue;
      }
      for (String flag : word.substring(FLAGS.length()).split(",", -1)) {
        require(ScriptFunction.FLAGS.contains(flag), "Unexpected flag in script shebang: " + flag);
        flags.add(flag);
      }
    }
    return new ScriptFunction("", null, flags, true);
  }

  static String libraryName(String source) {
    require(source.startsWith("#!"), "Missing library metadata");
    List<String> words = words(source, "Invalid library metadata", "Invalid library metadata");
    String engine = words.removeFirst();
    String name = null;
    for (String word : words) {
      require(
          word.regionMatches(true, 0, NAME, 0, NAME.length()),
          "Invalid metadata value given: " + word);
      require(name == null, "Invalid metadata value, name argument was given multiple times");
      name = word.substring(NAME.length());
    }
    require(name != null, "Library name was not given");
    require(Registrations.isName(name), Registrations.BAD_NAME);
    require(engine.equalsIgnoreCase(ENGINE), "Engine '" + engine.substring(2) + "' not found");
    return name;
  }

  /** The line is split and unquoted like an inline command. */
  private static List<String> words(String source, String ifUnended, String ifMalformed) {
    int length = Ascii.untilZero(source).indexOf('\n') + 1;
    require(length > 0, ifUnended);
    require(length <= RespReader.Limits.STANDARD.lineMax(), ifMalformed);
    RespReader reader = new RespReader(RespReader.Limits.STANDARD, RespReader.Budget.UNBOUNDED);
    reader.feed(source.substring(0, length).getBytes(StandardCharsets.ISO_8859_1), 0, length);
    Args args = new Args();
    require(reader.next(args) == RespReader.Outcome.COMMAND, ifMalformed);
    List<String> words = new ArrayList<>();
    words.add(
        new String(
            reader.array(), reader.nameOffset(), reader.nameLength(), StandardCharsets.ISO_8859_1));
    for (int i = 0; i < args.count(); i++) {
      words.add(args.text(i));
    }
    return words;
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ScriptException(otherwise);
    }
  }
}
