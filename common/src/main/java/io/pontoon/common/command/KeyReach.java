package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/**
 * The one definition of the keys that a command touches: those that {@link KeyCursor} finds, and
 * those of its {@link Kind}s. Reservations, locks, validated reads and the near cache all use it.
 *
 * <p>A command is <i>exact</i> if it touches only the keys that it names. Its row must claim that
 * with {@link Trait#NAMED_KEYS}, and nodes assert the claim at every access. A new command without
 * that trait is therefore assumed to touch any key, which is safe. Immutable.
 */
@NullMarked
public final class KeyReach {
  /** The ways in which a command reaches keys that it does not name. */
  public enum Kind {
    /** The same key names in other databases, as with MOVE. */
    OTHER_DATABASES(1),
    /** The keys that SORT's patterns lead to. */
    PATTERNS(2),
    /**
     * Any key, because a script chooses its keys while it runs. Each key is checked against the
     * transactions' locks when the script uses it.
     */
    SCRIPT(4),
    /** All keys of the executing group, as with DBSIZE and FLUSHALL. */
    GROUP(8),
    /** Any key, because the command has keys but lacks {@link Trait#NAMED_KEYS}. */
    UNDECLARED(16);

    private final int bit;

    Kind(int bit) {
      this.bit = bit;
    }
  }

  /** The only instance, for the commands of {@link CommandTable#standard}. */
  public static final KeyReach STANDARD = new KeyReach();

  private final CompoundCommand compound = new CompoundCommand(CommandTable.standard());

  private KeyReach() {}

  /**
   * Whether the command, including the commands that it contains, touches only the keys that it
   * names.
   */
  public boolean isExact(CommandSpec spec, Args args) {
    return spec.has(Trait.NAMED_KEYS) || kinds(spec, args) == 0;
  }

  /** Whether the command touches only the key names in its arguments, in whichever database. */
  public boolean isExactByName(CommandSpec spec, Args args) {
    return (kinds(spec, args) & ~Kind.OTHER_DATABASES.bit) == 0;
  }

  /**
   * Whether the command, or one that it contains, reaches unnamed keys in the way that {@code kind}
   * describes.
   */
  public boolean has(Kind kind, CommandSpec spec, Args args) {
    return (kinds(spec, args) & kind.bit) != 0;
  }

  private int kinds(CommandSpec spec, Args args) {
    if (spec.has(Trait.NAMED_KEYS)) {
      return 0;
    } else if (compound.is(spec)) {
      return kindsWithin(spec, args);
    } else if (spec.has(Trait.TO_OTHER_DATABASE)) {
      return Kind.OTHER_DATABASES.bit;
    } else if (spec.across() == Across.PATTERNS) {
      return SortSyntax.hasPatterns(spec, args) ? Kind.PATTERNS.bit : 0;
    } else if (ScriptRequest.is(spec)) {
      return ScriptRequest.isPlain(args) ? 0 : Kind.SCRIPT.bit;
    } else if (spec.route() == CommandSpec.Route.ROUTER && !spec.has(Trait.SEARCH)) {
      // Of the commands that a router executes for a MULTI, only scripts use keys.
      return spec.hasKeys() && !spec.hasShardChannels() ? Kind.SCRIPT.bit : 0;
    }
    return spec.hasKeys() ? Kind.UNDECLARED.bit : Kind.GROUP.bit;
  }

  private int kindsWithin(CommandSpec spec, Args args) {
    int kinds = compound.isOfAllKeys(spec, args) ? Kind.GROUP.bit : 0;
    kinds |= compound.isInPlace(spec, args) ? Kind.SCRIPT.bit : 0;
    for (int i = compound.firstCommand(args); i < args.count(); i++) {
      CommandSpec held = compound.command(args, i);
      kinds |= held.has(Trait.NAMED_KEYS) ? 0 : kinds(held, CompoundCommand.held(args, i));
    }
    return kinds;
  }
}
