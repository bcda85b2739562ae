package io.pontoon.ops.transfer.command;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.transfer.key.Words;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The CONFIG options that change the effect of replicated writes, at the source and in Pontoon. An
 * import never changes Pontoon's options, because the cluster may have other users.
 *
 * @param atSource the options of each master
 */
@NullMarked
public record Defaults(List<Values> atSource, Values inPontoon) {
  private static final List<String> NAMES =
      Arrays.stream(Replay.values()).flatMap(replay -> replay.defaults().stream()).toList();

  /** The patterns for CONFIG GET. Redis before 7.0 accepts only one at a time. */
  private static final List<String> PATTERNS =
      NAMES.stream().map(name -> name.replaceFirst("-.*", "-*")).distinct().toList();

  /** The defaults for a mirror, whose commands depend on no option. */
  public static final Defaults NONE = new Defaults(List.of(), new Values(Map.of(), false));

  /**
   * The options of one server.
   *
   * @param isRefused whether it does not answer CONFIG GET
   */
  public record Values(Map<String, String> byName, boolean isRefused) {
    public static Values of(Endpoint place) {
      Map<String, String> byName = new TreeMap<>();
      try (SourceServer server = new SourceServer(place)) {
        for (String pattern : PATTERNS) {
          List<Reply> pairs = server.call("CONFIG", "GET", pattern).parts();
          if (pairs == null) {
            return new Values(Map.of(), true);
          }
          for (int i = 0; i + 1 < pairs.size(); i += 2) {
            Reply value = pairs.get(i + 1);
            byName.put(pairs.get(i).utf8(), value.isNil() ? "" : Words.shown(value.bytes()));
          }
        }
      } catch (ServerException unreachable) {
        return new Values(Map.of(), true);
      }
      return new Values(byName, false);
    }

    /** Formats an option's name, and its value if that is known. */
    public String shown(String name) {
      return byName.containsKey(name) ? "%s '%s'".formatted(name, byName.get(name)) : name;
    }
  }

  public static Defaults read(Source source, Endpoint pontoon) {
    return new Defaults(
        source.nodes().masters().stream().map(node -> Values.of(source.at(node.place()))).toList(),
        Values.of(pontoon));
  }

  /**
   * Prints the options that differ between the source and Pontoon, because they also affect keys
   * that are created after clients have switched to Pontoon.
   */
  public void describe(Consumer<String> out) {
    if (inPontoon.isRefused || atSource.stream().anyMatch(Values::isRefused)) {
      out.accept(
          "note: CONFIG GET is refused, so the defaults %s were not compared. Imported keys keep their options; check those for new keys before the switch"
              .formatted(String.join(", ", PATTERNS)));
    }
    for (String name : NAMES) {
      otherValue(name).ifPresent(value -> out.accept(difference(name, value)));
    }
  }

  private String difference(String name, String value) {
    return "note: the source's %s is '%s', and Pontoon's is '%s'. Imported keys keep their options; %s"
        .formatted(
            name,
            value,
            inPontoon.byName.get(name),
            Objects.requireNonNull(ConfigOption.find(name)).scope().isSettable()
                ? "for new keys, run CONFIG SET %s %s in Pontoon".formatted(name, value)
                : "Pontoon cannot apply it to keys created after the switch");
  }

  /**
   * Why the commands of this kind may have a different effect in Pontoon; empty if the relevant
   * options agree.
   */
  public Optional<String> gap(Replay replay) {
    for (String name : replay.defaults()) {
      if (!inPontoon.byName.containsKey(name)
          || !atSource.stream().allMatch(master -> master.byName.containsKey(name))) {
        return Optional.of(name + " and similar defaults cannot be compared");
      } else if (otherValue(name).isPresent()) {
        return Optional.of("the source has a different " + name);
      }
    }
    return Optional.empty();
  }

  private Optional<String> otherValue(String name) {
    String ours = inPontoon.byName.get(name);
    return atSource.stream()
        .flatMap(master -> Optional.ofNullable(master.byName.get(name)).stream())
        .filter(theirs -> ours != null && !isSame(theirs, ours))
        .findFirst();
  }

  /** Compares two option values, ignoring the zeros with which Redis pads some decimals. */
  private static boolean isSame(String one, String other) {
    try {
      return Double.parseDouble(one) == Double.parseDouble(other);
    } catch (NumberFormatException word) {
      return one.equalsIgnoreCase(other);
    }
  }
}
