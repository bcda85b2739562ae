package io.pontoon.common.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;

/**
 * A parsed configuration file, in any common editor's encoding. No error repeats its text, which
 * may hold a password.
 *
 * @param root empty if the file has no setting
 */
@NullMarked
record YamlFile(Optional<MappingNode> root, YamlScalars scalars) {
  /**
   * The size limit of a configuration file in bytes. A larger file is assumed to be something else,
   * named by mistake.
   */
  private static final int FILE_BYTES_MAX = 1 << 20;

  /** The deepest nesting of sections and lists. No setting needs more than three levels. */
  private static final int DEPTH_MAX = 16;

  /**
   * The limit on the characters that are parsed for one file, over all attempts. The YAML library
   * rejects a tab between tokens, so each such tab is replaced and the whole file is parsed again.
   */
  private static final int REPARSED_MAX = 16 << 20;

  private static final Pattern REDIS_DIRECTIVE =
      Pattern.compile("[a-z][a-z0-9-]*[ \\t]+(?:[^:=\\s]|::).*");
  private static final Pattern ASSIGNMENT = Pattern.compile("(?:export )?[\\w.-]+[ \\t]*=.*");

  static YamlFile read(Path file) throws StartupException {
    String text = decode(file);
    for (long parsed = 0; ; parsed += text.length()) {
      try {
        return parse(file, text);
      } catch (MarkedYamlEngineException e) {
        int at = e.getProblemMark().map(Mark::getIndex).orElse(0);
        int offset =
            at < text.codePointCount(0, text.length()) ? text.offsetByCodePoints(0, at) : -1;
        String place = place(file, e.getProblemMark());
        if (offset < 0 || text.charAt(offset) != '\t' || parsed > REPARSED_MAX) {
          throw otherFormat(file, text, place + ": not YAML: " + e.getProblem());
        }
        text = withoutTabs(text, offset, place);
      } catch (RuntimeException e) {
        // The library also lets other exceptions through, for example for a truncated escape.
        throw StartupException.configuration(file + ": not YAML: " + e.getMessage(), e);
      }
    }
  }

  /** Decodes UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. */
  private static String decode(Path file) throws StartupException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw StartupException.configuration(
            file
                + ": larger than "
                + FILE_BYTES_MAX
                + " bytes, too large for a configuration file");
      }
      int mark = bytes.length < 2 ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort());
      String text =
          (mark == 0xfeff || mark == 0xfffe ? UTF_16 : UTF_8)
              .newDecoder()
              .decode(ByteBuffer.wrap(bytes))
              .toString();
      return text.startsWith("\ufeff") ? text.substring(1) : text;
    } catch (NoSuchFileException e) {
      throw StartupException.configuration(file + ": no such file", e);
    } catch (CharacterCodingException e) {
      throw StartupException.configuration(file + ": not UTF-8 text; save it as UTF-8", e);
    } catch (IOException e) {
      throw StartupException.configuration(file + ": cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Replaces a tab between tokens, which YAML allows and the library does not. Neither allows tabs
   * as indentation.
   */
  private static String withoutTabs(String text, int tab, String place) throws StartupException {
    int end = tab;
    while (end < text.length() && (text.charAt(end) == '\t' || text.charAt(end) == ' ')) {
      end++;
    }
    boolean startsLine = text.substring(text.lastIndexOf('\n', tab) + 1, tab).isBlank();
    if (startsLine && end < text.length() && "#\r\n".indexOf(text.charAt(end)) < 0) {
      throw StartupException.configuration(
          place + ": YAML does not allow a tab as indentation; indent with spaces");
    }
    return text.substring(0, tab) + " " + text.substring(end);
  }

  /**
   * Parses the text. Its nesting depth is checked first, because the YAML library builds the tree
   * by unbounded recursion.
   */
  private static YamlFile parse(Path file, String text) throws StartupException {
    LoadSettings settings = LoadSettings.builder().setLabel(file.toString()).build();
    YamlScalars scalars = new YamlScalars(file, text);
    int depth = 0;
    for (Event event : new Parse(settings).parseString(text)) {
      scalars.check(event);
      if (event instanceof CollectionEndEvent) {
        depth--;
      } else if (event instanceof CollectionStartEvent && ++depth > DEPTH_MAX) {
        throw StartupException.configuration(
            place(file, event.getStartMark()) + ": nested more than " + DEPTH_MAX + " deep");
      }
    }
    MappingNode root = null;
    for (Node document : new Compose(settings).composeAllFromString(text)) {
      String place = place(file, document.getStartMark());
      if (document instanceof MappingNode mapping) {
        if (root != null) {
          throw StartupException.configuration(
              place + ": a second YAML document begins here; remove the '---' before it");
        }
        root = mapping;
      } else if (!scalars.isNull(document)) {
        throw otherFormat(file, text, place + ": expected lines of the form 'setting: value'");
      }
    }
    return new YamlFile(Optional.ofNullable(root), scalars);
  }

  /**
   * The error for a file that is not YAML. If the first line with content looks like another
   * format, such as redis.conf, the error says so; otherwise its text is {@code usual}.
   */
  private static StartupException otherFormat(Path file, String text, String usual) {
    List<String> lines = text.lines().map(String::strip).toList();
    int first = 0;
    while (first < lines.size()
        && (lines.get(first).isEmpty() || lines.get(first).startsWith("#"))) {
      first++;
    }
    String line = first < lines.size() ? lines.get(first) : "";
    String place = file + ":" + (first + 1);
    if (ASSIGNMENT.matcher(line).matches()) {
      return StartupException.configuration(
          place + ": Pontoon reads YAML; write 'setting: value', not 'setting=value'");
    }
    if (REDIS_DIRECTIVE.matcher(line).matches()) {
      return StartupException.configuration(
          place
              + ": this looks like a redis.conf, and Pontoon reads YAML; write 'setting: value'"
              + " with the names in --help, and Redis's other options below 'options:'");
    }
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).contains("\u00a0") && !lines.get(i).startsWith("#")) {
        return StartupException.configuration(
            usual + "; replace the no-break space in line " + (i + 1) + " with a space");
      }
    }
    return StartupException.configuration(usual);
  }

  static String place(Path file, Optional<Mark> mark) {
    return file + mark.map(m -> ":" + (m.getLine() + 1)).orElse("");
  }
}
