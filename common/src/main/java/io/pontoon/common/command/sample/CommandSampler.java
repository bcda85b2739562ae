package io.pontoon.common.command.sample;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandSpec.Argument;
import io.pontoon.common.command.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes random commands with random options from the arguments of their rows, so a new row needs no
 * code here. Keys and values come from small sets, and most commands therefore find data of their
 * type. Words are ISO 8859-1 text. Not thread-safe.
 */
@NullMarked
public final class CommandSampler {
  private static final int REPEATS_MAX = 3;

  private final RandomGenerator random;
  private final SampleValues values;
  private Choices choices = (_, _) -> null;

  /** Lets a caller choose some arguments itself, such as keys and times to live. */
  @FunctionalInterface
  public interface Choices {
    /** Returns null to leave the argument to the sampler. */
    @Nullable String of(CommandSpec row, Argument argument);
  }

  /**
   * @param keyPrefix what every key begins with
   * @param unixMillis the current time, near which absolute expiry times are drawn
   */
  public CommandSampler(RandomGenerator random, String keyPrefix, LongSupplier unixMillis) {
    this.random = random;
    this.values = new SampleValues(random, keyPrefix, unixMillis);
  }

  /** The commands that clients send and that groups, not routers, execute. */
  public static List<CommandSpec> dataRows(CommandTable table) {
    return table.rows().stream()
        .filter(row -> row.route() != CommandSpec.Route.ROUTER)
        .filter(row -> !row.isInternal() && !row.hasSubcommands())
        .toList();
  }

  /** Supplies a value that only a server can make, such as a dump, for arguments of this name. */
  public void offer(String argument, String value) {
    values.offer(argument, value);
  }

  /**
   * Makes the sampler ask {@code preferred} first for every argument, except for counts such as
   * {@code numkeys}.
   */
  public void prefer(Choices preferred) {
    choices = preferred;
  }

  /**
   * A random key for the commands of one {@code group} of the command table, such as {@code list}.
   */
  public String key(String group) {
    return values.key(group);
  }

  /**
   * A random command for this row of the command table, beginning with its name and that of its
   * subcommand.
   */
  public List<String> next(CommandSpec row) {
    List<String> words = new ArrayList<>(List.of(row.name().split("\\|", -1)));
    int[] repeats = {0};
    row.docs().arguments().forEach(argument -> add(row, argument, repeats, words));
    return words;
  }

  /**
   * Adds the words of an argument. {@code repeats} holds how often repeated arguments occur, or 0
   * until that is drawn.
   */
  private void add(CommandSpec row, Argument argument, int[] repeats, List<String> words) {
    if (argument.flags().contains("optional") && random.nextInt(3) != 0) {
      return;
    }
    int count = argument.flags().contains("multiple") ? repeats(repeats) : 1;
    for (int i = 0; i < count; i++) {
      if (!argument.token().isEmpty() && (i == 0 || argument.flags().contains("multiple_token"))) {
        words.add(argument.token());
      }
      List<Argument> parts = argument.arguments();
      switch (argument.type()) {
        case "pure-token" -> {}
        case "oneof" -> add(row, parts.get(random.nextInt(parts.size())), repeats, words);
        case "block" -> parts.forEach(part -> add(row, part, repeats, words));
        default ->
            words.add(
                isCount(argument) ? Integer.toString(repeats(repeats)) : value(row, argument));
      }
    }
  }

  private String value(CommandSpec row, Argument argument) {
    String chosen = choices.of(row, argument);
    return chosen == null ? values.of(row, argument) : chosen;
  }

  /**
   * The number of times that each repeated argument of the command occurs. The number is drawn once
   * per command, so that there are as many weights as keys, for example.
   */
  private int repeats(int[] drawn) {
    if (drawn[0] == 0) {
      drawn[0] = 1 + random.nextInt(REPEATS_MAX);
    }
    return drawn[0];
  }

  /** Whether the argument says how often another is repeated, as {@code numkeys} does. */
  private static boolean isCount(Argument argument) {
    return argument.name().matches("num(keys|values|fields|ids|-vertices)");
  }
}
