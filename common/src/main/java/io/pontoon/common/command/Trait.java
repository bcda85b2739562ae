package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/**
 * The properties of a command that code outside its handler needs: the field {@code traits} of its
 * row. Clients do not see these. A subcommand also has the traits of its container.
 */
@NullMarked
public enum Trait {
  /** Executed immediately inside MULTI, instead of being queued. */
  NOT_QUEUED,
  /** Rejected inside MULTI, with an error that names it. */
  NOT_IN_MULTI,
  /** Executes the commands that MULTI has queued. */
  EXECUTES_QUEUE,
  /**
   * The router runs the command's handler without waiting for the client's earlier pipelined
   * commands. This is safe because the handler either does not affect those commands, or queues its
   * own work after them.
   */
  PIPELINED,
  /** Allowed for a subscriber in RESP2. */
  WHILE_SUBSCRIBED,
  /**
   * The command authenticates or ends the connection, so it does not count the connection against
   * its user's quota.
   */
  HANDSHAKE,
  /**
   * A rate limit may delay the command, but never rejects it. Most such commands change the meaning
   * of later commands. After a rejected MULTI, for example, the later commands would run one by
   * one; after a rejected SELECT they would run in the wrong database.
   */
  NEVER_RATE_LIMITED,
  /** Held by {@code CLIENT PAUSE WRITE}, as in Redis, although it lacks the flag {@code write}. */
  PAUSED_AS_WRITE,
  /**
   * Does not consume a preceding {@code CLIENT CACHING}, which still applies to the next command.
   */
  KEEPS_CACHING,
  /** Updates the access time of its keys in spite of {@code CLIENT NO-TOUCH}. */
  TOUCHES,
  /** Reads the time, from the same clock as scripts do. */
  READS_CLOCK,
  /** Selects the database of the commands that follow. */
  SELECTS_DATABASE,
  /** Blocks for a time that its client chooses, so it never counts as a slow command. */
  WAITS,
  /**
   * A debugging command. A script may call some of its forms, but only if the router allows
   * debugging commands.
   */
  DEBUGS,
  /**
   * A script may call the command although the router, not a group, executes it. Commands with the
   * flag {@code admin} are excepted.
   */
  LOCAL_IN_SCRIPTS,
  /** The command's first argument is the name of a function. */
  CALLS_FUNCTION,
  /** The command's first argument is the SHA-1 of a script. */
  BY_SHA1,
  /** Touches only the keys that it names; see {@link KeyReach}. */
  NAMED_KEYS,
  /**
   * The value of the command's key may link to other keys. If the command needs those keys, the
   * group refuses it, and the router runs it as a transaction; see {@code common.link}.
   */
  FOLLOWS_LINKS,
  /** The command merges sketches, in slices if there are many; see {@link LongMerge}. */
  MERGES,
  /**
   * An internal command that a router may include in a planned transaction. It checks its own
   * arguments, and waits for locks.
   */
  PLANNED,
  /** Also writes its key in another database. */
  TO_OTHER_DATABASE,
  /** The command's argument is a pattern of keys, and its reply an array of keys. */
  LISTS_KEYS,
  /** Emits no {@code keymiss} event for a key that does not exist. */
  NO_KEY_MISS,
  /** Always pops from the head of a list. */
  POPS_LEFT,
  /** The command's arguments after the keys name the ends of lists: LEFT or RIGHT. */
  NAMES_ENDS,
  /** MONITOR and SLOWLOG redact all its arguments. */
  SECRET_ARGUMENTS,
  /** MONITOR and SLOWLOG redact all arguments after the subcommand. */
  SECRET_RULES,
  /** MONITOR and SLOWLOG redact the two arguments after AUTH. */
  SECRET_AUTH_OPTION,
  /** MONITOR and SLOWLOG redact the values of security settings. */
  SECRET_SETTINGS,
  /** Its arguments hold another command, whose secrets MONITOR and SLOWLOG redact. */
  WRAPS_COMMAND,
  /**
   * The audit log records the command, although it is neither in {@code @admin} nor a keyless
   * write.
   */
  AUDITED,
  /**
   * The command only reports, or tools send it constantly, so the audit log does not count it as a
   * change.
   */
  AUDIT_ROUTINE,
  /** The command stores a standby's state, which counts as a change unless it is only progress. */
  AUDIT_STANDBY,
  /** The audit log shows the command's first argument, which names the object that it acts on. */
  AUDIT_TARGET,
  /** The command's first argument acts as a subcommand, and only SET and RESET count as changes. */
  AUDIT_VERB,
  /**
   * The audit log shows all of the command's arguments, none of which can be a secret or a stored
   * value.
   */
  AUDIT_ARGUMENTS,
  /** Can add memory although it lacks the flag {@code denyoom}, so a memory quota limits it. */
  GROWS,
  /**
   * Stores data that it derives from existing values, so its arguments do not show how much memory
   * it adds.
   */
  COPIES,
  /**
   * A read that is split into slices of bounded work if it is long, except in MULTI and scripts.
   */
  SLICED,
  /**
   * The command queries search indexes or the index of time series labels. In MULTI or a script,
   * the router runs the query as a step of a planned transaction. The query therefore sees the
   * effects of the transaction's earlier commands.
   */
  SEARCH,

  /** A flush that is not limited to the selected database. */
  EMPTIES_ALL_DATABASES,

  /** A command without keys that a group with all slots can execute for a script. */
  KEYLESS_IN_GROUP;

  // The ordinal only selects a bit, and orders nothing.
  @SuppressWarnings("EnumOrdinal")
  long bit() {
    return 1L << ordinal();
  }
}
