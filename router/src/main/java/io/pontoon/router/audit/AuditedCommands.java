package io.pontoon.router.audit;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Derives from a command's row whether it is audited, and which of its arguments are shown. */
@NullMarked
public final class AuditedCommands {
  private static final int ARGUMENTS_MAX = 16;
  private static final int ARGUMENT_BYTES_MAX = 128;

  /** The ACL rules that hold a password or its hash begin with these. */
  private static final String SECRET_PREFIXES = "><#!";

  private AuditedCommands() {}

  /**
   * Whether the command gets an audit record. Writes that name no key are audited too, because they
   * affect all keys, a catalog or the Lua functions.
   */
  public static boolean isAudited(CommandSpec spec) {
    return !spec.isInternal()
        && (spec.aclCategories().contains("admin")
            || (spec.isWrite() && !spec.hasKeys())
            || spec.has(Trait.AUDITED));
  }

  /** Whether an audited command changes something if it succeeds; otherwise it only reports. */
  public static boolean isChange(CommandSpec spec, Args args) {
    int first = first(spec);
    if (spec.has(Trait.AUDIT_STANDBY)) {
      return first < args.count() && !Standby.isRoutine(args.text(first));
    }
    return spec.has(Trait.AUDIT_VERB)
        ? first < args.count() && (args.is(first, "SET") || args.is(first, "RESET"))
        : !spec.has(Trait.AUDIT_ROUTINE);
  }

  /** The arguments that are safe to show if the command succeeds; none unless its row says so. */
  public static List<String> arguments(CommandSpec spec, Args args) {
    int step = spec.has(Trait.SECRET_SETTINGS) ? 2 : 1;
    int end = Math.min(args.count(), first(spec) + safeCount(spec, args));
    List<String> shown = new ArrayList<>();
    for (int i = first(spec); i < end; i += step) {
      if (shown.size() == ARGUMENTS_MAX) {
        shown.add("... (" + Math.ceilDiv(end - i, step) + " more)");
        break;
      }
      shown.add(argument(args, i));
    }
    return shown;
  }

  /** The index of the first argument after the subcommand. */
  private static int first(CommandSpec spec) {
    return spec.title().contains(" ") ? 1 : 0;
  }

  private static int safeCount(CommandSpec spec, Args args) {
    if (spec.has(Trait.AUDIT_ARGUMENTS) || spec.has(Trait.SECRET_SETTINGS)) {
      return args.count();
    }
    if (spec.has(Trait.AUDIT_VERB)) {
      return isChange(spec, args) ? 2 : 1; // SET is followed by a valid option's name.
    }
    return spec.has(Trait.AUDIT_TARGET) ? 1 : 0;
  }

  private static String argument(Args args, int i) {
    int length = Math.min(args.length(i), ARGUMENT_BYTES_MAX);
    String text = new String(args.array(), args.offset(i), length, StandardCharsets.ISO_8859_1);
    if (length > 0 && SECRET_PREFIXES.indexOf(text.charAt(0)) >= 0) {
      return "(redacted)";
    }
    return length < args.length(i) ? text + "..." : text;
  }
}
