package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The errors that a command meets before it is carried out, in Redis 7.0's words. They allocate:
 * errors are off the data path.
 */
public final class CommandErrors {
  /** For a command that may need more memory, while that is short. */
  public static final String OUT_OF_MEMORY =
      "OOM command not allowed when used memory > 'maxmemory'.";

  /** For a transaction's part, while its group has no room for another one. */
  public static final String TOO_MANY_PARTS =
      "BUSY too many transactions are under way in this group; not executed";

  /** For a command or part that must wait for a lock, while its group has no room for that. */
  public static final String TOO_MANY_WAITERS =
      "BUSY too many commands wait for transactions in this group; not executed";

  public static final String SCRIPT_WRITES =
      "ERR the script writes more than 1 GiB in one shard group; not executed";

  private static final int SHOWN_MAX = 128;

  /** The first words of errors that say nothing of the command, only of this moment. */
  private static final List<String> OF_THE_MOMENT =
      List.of(
          "BUSY",
          "OOM",
          "CLUSTERDOWN",
          "MISCONF",
          "TRYAGAIN",
          "NOSESSION",
          "EXECABORT",
          "INDETERMINATE");

  private CommandErrors() {}

  /** Whether a reply is an error because of which the command may be sent again. */
  public static boolean isOfTheMoment(byte[] reply, int offset, int length) {
    if (length == 0 || reply[offset] != '-') {
      return false;
    }
    int head = Math.min(length - 1, 16);
    String text = new String(reply, offset + 1, head, StandardCharsets.ISO_8859_1);
    return OF_THE_MOMENT.contains(text.split(" ", 2)[0]);
  }

  /** For a name that is in no row; {@code args} are what followed it. */
  public static String unknownCommand(byte[] name, int offset, int length, Args args) {
    StringBuilder text = new StringBuilder("ERR unknown command '");
    show(text, name, offset, length, SHOWN_MAX);
    String feature =
        OmittedSearch.feature(
            new String(name, offset, Math.min(length, SHOWN_MAX), StandardCharsets.ISO_8859_1));
    if (feature != null) {
      return text.append("': Pontoon's search has no ").append(feature).toString();
    }
    text.append("', with args beginning with: ");
    int from = text.length();
    for (int i = 0; i < args.count() && text.length() - from < SHOWN_MAX; i++) {
      text.append('\'');
      show(
          text,
          args.array(),
          args.offset(i),
          args.length(i),
          SHOWN_MAX - (text.length() - 1 - from));
      text.append("' ");
    }
    return text.toString();
  }

  /** For a container whose argument 0 names no subcommand. */
  public static String unknownSubcommand(CommandSpec container, Args args) {
    StringBuilder text = new StringBuilder("ERR unknown subcommand '");
    show(text, args.array(), args.offset(0), args.length(0), SHOWN_MAX);
    return text.append("'. Try ")
        .append(container.name().toUpperCase(Locale.ROOT))
        .append(" HELP.")
        .toString();
  }

  /** For a subcommand, argument 0, that is unknown or does not take the arguments behind it. */
  public static String wrongSubcommand(String container, Args args) {
    StringBuilder text =
        new StringBuilder("ERR unknown subcommand or wrong number of arguments for '");
    show(text, args.array(), args.offset(0), args.length(0), SHOWN_MAX);
    return text + "'. Try " + container + " HELP.";
  }

  /** For a command, or a subcommand, whose row does not accept so many arguments. */
  public static String wrongArity(CommandSpec spec) {
    return "ERR wrong number of arguments for '" + spec.name() + "' command";
  }

  /** As C prints a string: up to the first zero byte. */
  private static void show(StringBuilder text, byte[] from, int offset, int length, int max) {
    for (int i = 0; i < Math.min(length, max) && from[offset + i] != 0; i++) {
      text.append((char) (from[offset + i] & 0xff));
    }
  }

  /** A group's refusal of the trial of a flush. */
  public static String largeFlush(CommandSpec spec) {
    return "ERR a script cannot call "
        + spec.quoted()
        + " while a shard group holds more than 32 MiB; call it outside of the script; not"
        + " executed";
  }
}
