package io.pontoon.common.config;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * Turns the scalars of one YAML file into the text of settings. YAML gives {@code !}, {@code &},
 * {@code *} and {@code #} a meaning, so an unquoted password can lose part or all of its text; such
 * values are rejected. No error repeats a value, because it may be a secret.
 */
@NullMarked
final class YamlScalars {
  private static final String CORE_TAG = "tag:yaml.org,2002:";
  private static final Set<String> TAG_NAMES =
      Set.of("str", "int", "float", "bool", "null", "seq", "map");
  private static final Set<String> NULL_WORDS = Set.of("", "~", "null", "Null", "NULL");
  private static final String QUOTE = "; put the value in single quotes";

  /**
   * Matches a YAML comment with no space after its {@code #}, which is more likely the rest of an
   * unquoted password.
   */
  private static final Pattern REST_OF_PASSWORD = Pattern.compile("[ \\t]+#\\S");

  /** Matches a comment that starts with a password hash, or that continues with ACL rules. */
  private static final Pattern REST_OF_RULES =
      Pattern.compile("\\s+#\\p{XDigit}{32}|[ \\t]+#\\S+[ \\t](?:[^\\n]*[ \\t])?[~&>+%-][^\\s\\d]");

  private final Path file;
  private final String source;
  private final Set<String> anchors = new HashSet<>();

  /**
   * The offsets in the file of the scalars that are null. Whether a scalar is null depends on
   * whether it has an explicit tag. The parsed tree does not record that, so the offsets are
   * collected from the parser's events.
   */
  private final Set<Integer> nulls = new HashSet<>();

  YamlScalars(Path file, String source) {
    this.file = file;
    this.source = source;
  }

  /** Checks the parser's next event. All events must pass here before {@link #text} is called. */
  void check(Event event) throws StartupException {
    Mark start = event.getStartMark().orElseThrow();
    if (event instanceof AliasEvent alias) {
      if (!anchors.contains(alias.getAlias().getValue())) {
        throw error(start, "'*' starts a YAML alias, and there is no such anchor" + QUOTE);
      }
    } else if (event instanceof NodeEvent node) {
      node.getAnchor().ifPresent(anchor -> anchors.add(anchor.getValue()));
    }
    String tag =
        switch (event) {
          case ScalarEvent scalar -> scalar.getTag().orElse("");
          case CollectionStartEvent collection -> collection.getTag().orElse("");
          default -> "";
        };
    boolean known =
        tag.startsWith(CORE_TAG) && TAG_NAMES.contains(tag.substring(CORE_TAG.length()));
    if (!tag.isEmpty() && !known) {
      throw error(start, "'!' starts a YAML tag, and this one is not supported" + QUOTE);
    }
    if (event instanceof ScalarEvent scalar
        && (tag.isEmpty()
            ? scalar.isPlain() && NULL_WORDS.contains(scalar.getValue())
            : tag.equals(CORE_TAG + "null"))) {
      nulls.add(start.getIndex());
    }
  }

  /** Whether the node is empty, or one of YAML's words for null. */
  boolean isNull(Node node) {
    return node instanceof ScalarNode
        && nulls.contains(node.getStartMark().orElseThrow().getIndex());
  }

  /** The text of a value or list element. YAML's null gives an empty string. */
  String text(Setting<?> setting, ScalarNode scalar) throws StartupException {
    Mark start = scalar.getStartMark().orElseThrow();
    String text = nulls.contains(start.getIndex()) ? "" : scalar.getValue();
    if (AuthConfig.isPassword(setting)) {
      boolean quoted =
          scalar.getScalarStyle() == ScalarStyle.SINGLE_QUOTED
              || scalar.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED;
      if (text.isBlank() && !(quoted && scalar.getValue().isEmpty())) {
        throw error(
            start, "requirepass: the password is empty" + QUOTE + ", or write '' for no password");
      }
      rejectComment(setting, scalar, REST_OF_PASSWORD);
    } else if (setting.equals(AuthConfig.USER)) {
      rejectComment(setting, scalar, REST_OF_RULES);
    }
    return text;
  }

  private void rejectComment(Setting<?> setting, ScalarNode scalar, Pattern rest)
      throws StartupException {
    Mark end = scalar.getEndMark().orElseThrow();
    if (scalar.isPlain()
        && rest.matcher(source)
            .region(source.offsetByCodePoints(0, end.getIndex()), source.length())
            .lookingAt()) {
      throw error(
          end,
          setting.name()
              + ": '#' starts a YAML comment and cuts the value short"
              + QUOTE
              + ", or write a space after the '#' of a comment");
    }
  }

  private StartupException error(Mark at, String message) {
    return StartupException.configuration(file + ":" + (at.getLine() + 1) + ": " + message);
  }
}
