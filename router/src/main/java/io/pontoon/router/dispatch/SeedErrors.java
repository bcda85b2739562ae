package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.request.ClientContext;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Errors for malformed commands whose text depends on the option {@code seed-compat}. */
@NullMarked
final class SeedErrors {
  private static final int SHOWN_MAX = 128;

  private SeedErrors() {}

  static String unknownSubcommand(ClientContext client, CommandSpec container, Args args) {
    if (apply(client) && container.name().equals("raft")) {
      return "ERROR: Unknown raft command";
    }
    if (apply(client) && container.name().equals("fault") && args.length(0) <= SHOWN_MAX) {
      return "ERR Unknown fault action: " + args.text(0).toUpperCase(Locale.ROOT);
    }
    return CommandErrors.unknownSubcommand(container, args);
  }

  static String wrongArity(ClientContext client, CommandSpec spec) {
    if (apply(client) && spec.name().equals("raft")) {
      return "ERROR: No command specified";
    }
    if (apply(client) && spec.name().equals("set")) {
      return "ERR SET requires key and value";
    }
    return CommandErrors.wrongArity(spec);
  }

  private static boolean apply(ClientContext client) {
    return client.loop().clients().settings().isSeedCompatible();
  }
}
