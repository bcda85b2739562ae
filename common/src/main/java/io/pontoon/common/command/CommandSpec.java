package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One row of the command table. What the data path asks is a number or a reference, so that asking
 * costs a load.
 *
 * @param id the command's number in frames and in the log; durable: never used again for another
 *     command
 * @param name lower case, as Redis prints it; a subcommand's name holds its container's, for
 *     example {@code object|encoding}
 * @param arity as in Redis: counts the name (and the subcommand's); negative means at least so many
 * @param flagBits bit {@code n} stands for the {@link Flag} of ordinal {@code n}
 * @param firstKey position of the first key counted as in Redis (the name is 0), for clients that
 *     know one range of keys only; 0 when there is none. Which keys there are, {@link KeyCursor}
 *     tells
 * @param lastKey position of the last key of that range; negative counts from the end
 * @param keyStep distance between its keys
 * @param route who executes it
 * @param combine how the answers of several groups become one
 * @param across how it is executed when it concerns several groups
 * @param traitBits bit {@code n} stands for the {@link Trait} of ordinal {@code n}
 * @param effects its keyspace event, its counter and its rule for mirrors
 * @param aclCategories without the {@code @}, in Redis's order
 * @param tips Redis's hints to cluster-aware clients
 * @param keySpecs where the keys stand and what is done to them
 * @param clusterVersion all members of the cluster must know this version, or a replica could not
 *     carry it out
 * @param subcommands rows of a container; empty for all others
 */
public record CommandSpec(
    int id,
    String name,
    int arity,
    int flagBits,
    int firstKey,
    int lastKey,
    int keyStep,
    Route route,
    Combine combine,
    Across across,
    long traitBits,
    Effects effects,
    List<String> aclCategories,
    List<String> tips,
    List<KeySpec> keySpecs,
    Docs docs,
    int clusterVersion,
    List<CommandSpec> subcommands) {

  /** Redis's command flags, in the order in which {@code COMMAND INFO} prints them. */
  public enum Flag {
    WRITE,
    READONLY,
    DENYOOM,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    SKIP_SLOWLOG,
    ASKING,
    FAST,
    NO_AUTH,
    NO_MANDATORY_KEYS,
    NO_ASYNC_LOADING,
    NO_MULTI,
    MOVABLEKEYS,
    ALLOW_BUSY;

    /** As Redis prints it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    int bit() {
      return 1 << ordinal();
    }
  }

  /** Where a command is carried out. */
  public enum Route {
    /** By the router itself. */
    ROUTER,
    /** By the one group that owns all its keys; {@link Across} says what else happens. */
    ONE_GROUP,
    /** Split by key, one part for each group, and the answers combined. */
    SPLIT_KEYS,
    /** Sent whole to every group, and the answers combined. */
    EVERY_GROUP,
    /** As the router's own code decides (SCAN, RANDOMKEY). */
    SPECIAL
  }

  /** How the answers of the groups become one. */
  public enum Combine {
    NONE,
    SUM,
    ALL_OK,
    BY_KEY_ORDER,
    CONCATENATE,
    /** The values of the keys are fetched, and the command is carried out on them as a whole. */
    GATHER
  }

  /**
   * Where keys stand and what is done to them, as Redis's key specifications say it. Positions
   * count the command's name as 0.
   *
   * @param first the first key; with a keyword where the search for that begins; 0 when Redis calls
   *     the place unknown: with a keyword it is SORT's destination, else no key that is an argument
   * @param keyword the keys begin behind this word, in upper case; empty when they begin at {@code
   *     first}
   * @param counted whether the number of keys stands there, and the keys behind it
   * @param last the last key counted from the first, or from the end when negative; 0 when counted
   * @param step distance between keys
   * @param share the keys are the first part of what follows, one in so many: 2 when as many other
   *     arguments stand behind them; otherwise 1
   * @param flags Redis's words for what is done to the keys
   * @param note may be empty
   */
  public record KeySpec(
      int first,
      String keyword,
      boolean counted,
      int last,
      int step,
      int share,
      List<String> flags,
      String note) {
    /** Whether the keys stand at fixed places. */
    boolean isPlain() {
      return keyword.isEmpty() && !counted && share == 1 && !isUnknown();
    }

    boolean isUnknown() {
      return first == 0;
    }

    /** What this call of the command does to the keys. */
    public List<String> flags(CommandSpec command, Args args) {
      if (!flags.contains("variable_flags")) {
        return flags;
      }
      if (command.name().equals("delex")) {
        return List.of(args.count() > 1 ? "RW" : "RM", "delete");
      }
      boolean isBitField = command.group().equals("bitmap");
      boolean compares = false;
      // SET also reads, with GET among its options.
      for (int i = 2; !isBitField && i < args.count(); i++) {
        if (args.is(i, "GET")) {
          return List.of("RW", "access", "update");
        }
        compares |=
            args.is(i, "IFEQ") || args.is(i, "IFNE") || args.is(i, "IFDEQ") || args.is(i, "IFDNE");
      }
      // BITFIELD only reads when nothing but GET follows.
      int at = 1;
      while (isBitField && at + 2 < args.count() && args.is(at, "GET")) {
        at += 3;
      }
      return !isBitField
          ? List.of(compares ? "RW" : "OW", "update")
          : at == args.count() ? List.of("RO", "access") : List.of("RW", "access", "update");
    }

    /** Whether the command may change the keys. */
    public boolean isWritten() {
      return !flags.contains("RO");
    }
  }

  /**
   * What {@code COMMAND DOCS} tells. {@code deprecatedSince} and {@code replacedBy} are empty where
   * they do not apply; {@code system} marks commands that are not for applications.
   */
  public record Docs(
      String group,
      String since,
      String complexity,
      String summary,
      String deprecatedSince,
      String replacedBy,
      boolean system,
      List<Argument> arguments) {}

  /**
   * One argument as {@code COMMAND DOCS} tells it; {@code keySpec} is -1 when it is no key, texts
   * are empty where they do not apply.
   */
  public record Argument(
      String name,
      String type,
      String token,
      String since,
      int keySpec,
      List<String> flags,
      List<Argument> arguments) {}

  public boolean has(Flag flag) {
    return (flagBits & flag.bit()) != 0;
  }

  public boolean has(Trait trait) {
    return (traitBits & trait.bit()) != 0;
  }

  /** The flags in the order of {@link Flag}. Off the data path only. */
  public List<Flag> flags() {
    List<Flag> flags = new ArrayList<>();
    for (Flag flag : Flag.values()) {
      if (has(flag)) {
        flags.add(flag);
      }
    }
    return flags;
  }

  public boolean isWrite() {
    return has(Flag.WRITE);
  }

  /** Whether it changes keys that its key specification calls read-only, as Redis's does. */
  public boolean changesReadKeys() {
    return across == Across.STREAMS && isWrite();
  }

  /** Whether only routers send it to nodes: clients do not know it. */
  public boolean isInternal() {
    return docs.group().equals("internal");
  }

  /** Its name in quotes, for messages. */
  public String quoted() {
    return "'" + name + "'";
  }

  /** Its name as a user types it, for messages: {@code CLIENT SESSION}. */
  public String title() {
    return name.toUpperCase(Locale.ROOT).replace('|', ' ');
  }

  /** Whether the command may have keys. */
  public boolean hasKeys() {
    return !keySpecs.isEmpty();
  }

  /** Whether an argument gives the number of its keys, as in LMPOP. */
  public boolean countsKeys() {
    return hasKeys() && keySpecs.getFirst().counted();
  }

  /** Whether what stands in the place of keys are shard channels, by which clients route. */
  public boolean hasShardChannels() {
    return has(Flag.PUBSUB) && route == Route.ROUTER && hasKeys();
  }

  /** Whether the command concerns the keys of all groups, and names none (DBSIZE, SCAN). */
  public boolean isOfAllKeys() {
    return route == Route.EVERY_GROUP || across == Across.SCAN || across == Across.RANDOM_KEY;
  }

  /**
   * Whether each key has all that belongs to it: false for {@code MSET k v k2}. Redis calls that a
   * wrong number of arguments, and it must be seen before a command is split by key.
   *
   * @param arguments without the name
   */
  public boolean hasWholeKeys(int arguments) {
    return lastKey >= 0 || keyStep == 1 || (arguments + 1 - firstKey) % keyStep == 0;
  }

  /** Whether the command is refused while memory is short. */
  public boolean denyOom() {
    return has(Flag.DENYOOM);
  }

  /** Whether the command is a container: it is told apart by its first argument. */
  public boolean hasSubcommands() {
    return !subcommands.isEmpty();
  }

  /** Redis's command group, for example {@code string}. */
  public String group() {
    return docs.group();
  }

  /** The Redis version that brought it. */
  public String since() {
    return docs.since();
  }

  public String complexity() {
    return docs.complexity();
  }

  /** One line on what it is for. */
  public String summary() {
    return docs.summary();
  }

  /** Whether {@code arguments} (without the name, with a subcommand's) satisfy the arity. */
  public boolean accepts(int arguments) {
    int words = arguments + 1;
    return arity >= 0 ? words == arity : words >= -arity;
  }

  /**
   * The row that carries out this command with these arguments: itself, or for a container called
   * with arguments the subcommand that argument 0 names; null when there is no such subcommand.
   * Allocates nothing.
   */
  public CommandSpec refine(Args args) {
    if (subcommands.isEmpty() || args.count() == 0) {
      return this;
    }
    return subcommand(args.array(), args.offset(0), args.length(0));
  }

  /**
   * The subcommand with this name (without the container's), letters compared without case; null
   * when there is none.
   */
  public CommandSpec subcommand(byte[] word, int offset, int length) {
    int prefix = name.length() + 1;
    for (int i = 0; i < subcommands.size(); i++) {
      CommandSpec candidate = subcommands.get(i);
      if (candidate.name.length() - prefix == length
          && CommandTable.sameWord(candidate.name, prefix, word, offset, length)) {
        return candidate;
      }
    }
    return null;
  }
}
