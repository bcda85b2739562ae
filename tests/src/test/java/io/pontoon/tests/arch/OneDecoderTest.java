package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Only {@code Signal.of} looks for markers and for error texts in a group's reply. The rule reads
 * sources, because the compiler inlines such constants and so hides them from {@link LawsTest}.
 */
class OneDecoderTest {
  private static final String BYTE = "(repl(y|ies)\\w*(\\.(array|bytes)\\(\\))?|from)\\[[^\\]]+\\]";
  private static final String COMPARES = "\\s*\\.(equals|contains|startsWith|endsWith|matches)\\(";

  private static final Pattern INSPECTION =
      Pattern.compile(
          String.join(
              "|",
              // A reply's byte compared with a number or constant that is not a RESP character.
              BYTE + "\\s*[=!]=\\s*([1-9]|0x|\\(byte\\)|[A-Z])",
              "(?i:repl(y|ies))\\w*(\\.(array|bytes)\\(\\))?\\[[^\\]]+\\]\\s*[=!]=\\s*0",
              // A whole reply compared with a constant or an encoded signal.
              "Arrays\\.equals\\([^;{?&|]*(Signal\\.|Refusal\\.|\\.reply\\(\\))",
              "Arrays\\.equals\\(\\s*repl(y|ies),[^;{&|]*\\b[A-Z_]{3,}\\b",
              // The text of a reply or an error compared with anything.
              "(String|ByteStrings\\.of|ReplyScan\\.text)\\((repl(y|ies)|from)\\b[^;()]*\\)"
                  + COMPARES,
              "(?i:failure|error)(\\(\\))?\\.(text|detail)\\(\\)" + COMPARES,
              COMPARES + "\\s*Signal\\.",
              "Signal\\.\\w+\\.[A-Z_]+" + COMPARES));

  /**
   * The files that may inspect replies. Each looks for a Redis error that has a special meaning for
   * one command only.
   */
  private static final Set<String> EXCEPTIONS =
      Set.of(
          "ScriptAsRead.java", // a script may return its refused write anywhere inside a table
          "SearchCommands.java"); // the IFNX and IFX forms of commands ignore one error each

  @Test
  void nothingElseInspectsReplies() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path file : Sources.java()) {
      if (Sources.relative(file).matches("(common|node|router)/src/main/.*")
          && !file.endsWith("wire/Marker.java")
          && INSPECTION.matcher(Sources.read(file)).find()) {
        found.add(file.getFileName().toString());
      }
    }
    assertEquals(
        EXCEPTIONS, found, "add a row to Marker and use Signal.of, or decide by Failure.kind()");
  }

  @Test
  void theRuleFindsEachKindOfInspection() {
    for (String code :
        List.of(
            "reply[offset] == MARK",
            "from[offset] != 24",
            "x.reply.array()[0] == 0",
            "Arrays.equals(each, new Signal.Moved(1).reply())",
            "Arrays.equals(reply, offset, offset + length, REFUSED, 0, length)",
            "new String(reply, ISO_8859_1).startsWith(\"-ERR\")",
            "failure.text().contains(\"rules\")",
            "text.equals(Signal.TooLarge.VALUES)",
            "Signal.NeedsOtherKeys.ERROR.equals(error)")) {
      assertTrue(INSPECTION.matcher(code).find(), code);
    }
    assertFalse(INSPECTION.matcher("reply[0] == '*' || failure.is(Kind.BUSY)").find());
  }
}
