package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The counterparts of {@link CommandErrors} in a cluster with the option {@code seed-compat}. */
@NullMarked
public final class SeedErrors {
  public static final String NO_COMMAND = "ERROR: No command specified";

  private static final int SHOWN_MAX = 128;

  private SeedErrors() {}

  public static String unknownSubcommand(CommandSpec container, Args args) {
    if (container.name().equals("raft")) {
      return "ERROR: Unknown raft command";
    }
    if (container.name().equals("fault") && args.length(0) <= SHOWN_MAX) {
      return "ERR Unknown fault action: " + args.text(0).toUpperCase(Locale.ROOT);
    }
    return CommandErrors.unknownSubcommand(container, args);
  }

  public static String wrongArity(CommandSpec spec) {
    return switch (spec.name()) {
      case "raft" -> NO_COMMAND;
      case "set" -> "ERR SET requires key and value";
      default -> CommandErrors.wrongArity(spec);
    };
  }
}
