package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/**
 * The properties of a command that code outside its handler needs: the field {@code traits} of its
 * row. Clients do not see these. A subcommand also has the traits of its container.
 */
@NullMarked
public enum Trait {
  /** Executed at once inside MULTI. */
  NOT_QUEUED,
  /** Rejected inside MULTI, with an error that names it. */
  NOT_IN_MULTI,
  /** Executes the commands that MULTI has queued. */
  EXECUTES_QUEUE,
  /**
   * The router's handler does not wait for the client's queued commands: it does not affect them,
   * or queues a step itself.
   */
  PIPELINED,
  /** Allowed for a subscriber in RESP2. */
  WHILE_SUBSCRIBED,
  /** Identifies or ends the connection, so it does not charge the connection to its user. */
  HANDSHAKE,
  /**
   * Delayed, but never rejected, by a rate limit. Most such commands change the meaning of the next
   * ones. After a rejected MULTI those would run one by one, and after a rejected SELECT in the
   * wrong database.
   */
  NEVER_RATE_LIMITED,
  /** Held by {@code CLIENT PAUSE WRITE}, as in Redis, although it lacks the flag {@code write}. */
  PAUSED_AS_WRITE,
  /** Does not use up a preceding {@code CLIENT CACHING}. */
  KEEPS_CACHING,
  /** Updates the access time of its keys in spite of {@code CLIENT NO-TOUCH}. */
  TOUCHES,
  /** Reads the clock that scripts read. */
  READS_CLOCK,
  /** Selects the database of the commands that follow. */
  SELECTS_DATABASE,
  /** Waits for as long as its client asks, so it is never a slow command. */
  WAITS,
  /** A script may call some of its forms while the router's test switch is on. */
  DEBUGS,
  /** A script may call it although the router executes it, unless it has the flag {@code admin}. */
  LOCAL_IN_SCRIPTS,
  /** The command's first argument is the name of a function. */
  CALLS_FUNCTION,
  /** The command's first argument is the SHA-1 of a script. */
  BY_SHA1,
  /** Touches no other keys than those that it names; see {@link KeyReach}. */
  NAMED_KEYS,
  /** A group may refuse it because its value links to other keys; see {@code common.link}. */
  FOLLOWS_LINKS,
  /** The command merges sketches, in slices if there are many; see {@link LongMerge}. */
  MERGES,
  /** An internal row that a router may plan. It checks its own arguments, and waits for locks. */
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
  /** The audit log records it, although it is neither in {@code @admin} nor a keyless write. */
  AUDITED,
  /**
   * The command only reports, or tools send it constantly, so the audit log does not count it as a
   * change.
   */
  AUDIT_ROUTINE,
  /** The audit log shows its first argument, which names what it acts on. */
  AUDIT_TARGET,
  /** The command's first argument acts as a subcommand, and only SET and RESET count as changes. */
  AUDIT_VERB,
  /** The audit log shows all its arguments, none of which can be a secret or a stored value. */
  AUDIT_ARGUMENTS,
  /** Can add memory although it lacks the flag {@code denyoom}, so a memory quota limits it. */
  GROWS,
  /** Stores data that it derives from existing values, so its arguments do not show its size. */
  COPIES,
  /** A read that runs in slices if it is long, except in MULTI and scripts. */
  SLICED,
  /**
   * Uses search indexes or the index of labels. In MULTI or a script, the router plans it at its
   * position.
   */
  SEARCH;

  // The ordinal only selects a bit, and orders nothing.
  @SuppressWarnings("EnumOrdinal")
  long bit() {
    return 1L << ordinal();
  }
}
