package io.pontoon.router.read;

import io.pontoon.common.resp.Args;

/**
 * Parses the arguments of {@code CONSISTENCY}. The result is kept here until the next parse, so
 * that parsing allocates nothing. One for each loop.
 */
public final class ConsistencySyntax {
  /** What the command does, and which of the fields below are valid. */
  public enum Kind {
    /** Shows the current level and its guarantee. */
    SHOW,
    /** Sets {@link #consistency} for the connection. */
    SET,
    /** Runs the command that begins at argument {@link #at}, with {@link #consistency}. */
    RUN,
    /** Returns a session token. */
    TOKEN,
    /** Continues the session of the token at argument {@link #at}, at level SESSION. */
    TAKE_UP,
    /** Turns the origin in replies to reads {@link #on} or off. */
    TRACE,
    /** Lists the forms of the command. */
    HELP,
    /** Invalid: see {@link #error}. */
    ERROR
  }

  private static final String UNKNOWN = "ERR unknown consistency level '";
  private static final String VALID = "'. Valid: STRONG QUORUM ALL SESSION ANY ONE";
  private static final int SHOWN_MAX = 128;

  private Consistency consistency = Consistency.STRONG;
  private Consistency bounded = new Consistency(Level.ANY, 0);
  private int at;
  private boolean on;
  private String error;

  public Consistency consistency() {
    return consistency;
  }

  public int at() {
    return at;
  }

  public boolean on() {
    return on;
  }

  public String error() {
    return error;
  }

  /** Never throws, whatever the arguments are. */
  public Kind parse(Args args) {
    if (args.count() == 0) {
      return Kind.SHOW;
    }
    Level level = Level.named(args.array(), args.offset(0), args.length(0));
    if (level != null) {
      return atLevel(args, level);
    }
    if (args.count() == 1 && args.is(0, "HELP")) {
      return Kind.HELP;
    }
    if (args.is(0, "TOKEN")) {
      return args.count() == 1
          ? Kind.TOKEN
          : wrong("ERR CONSISTENCY TOKEN takes no further argument");
    }
    if (args.is(0, "TRACE")) {
      on = args.count() == 2 && args.is(1, "ON");
      return on || args.count() == 2 && args.is(1, "OFF")
          ? Kind.TRACE
          : wrong("ERR CONSISTENCY TRACE takes ON or OFF");
    }
    return wrong(UNKNOWN + shown(args, 0) + VALID);
  }

  private Kind atLevel(Args args, Level level) {
    consistency = Consistency.of(level);
    at = 1;
    if (args.count() > 1 && args.is(1, "MAXLAG")) {
      if (!bound(args, level)) {
        return Kind.ERROR;
      }
      at = 3;
    }
    if (at == args.count()) {
      return Kind.SET;
    }
    if (SessionToken.isToken(args.array(), args.offset(at), args.length(at))) {
      return takeUp(args, level);
    }
    if (args.is(at, "CONSISTENCY")) {
      return wrong("ERR CONSISTENCY cannot be nested");
    }
    if (args.is(at, "MAXLAG")) {
      return wrong("ERR MAXLAG is given twice");
    }
    return Kind.RUN;
  }

  /** Parses the number after MAXLAG, or sets the error. */
  private boolean bound(Args args, Level level) {
    if (level != Level.ANY) {
      return is("ERR MAXLAG is only valid with ANY, not with " + level);
    }
    if (args.count() == 2) {
      return is("ERR MAXLAG needs a number of milliseconds");
    }
    long millis = WholeNumber.of(args, 2);
    if (millis == WholeNumber.NONE) {
      return is("ERR MAXLAG is not an integer or out of range");
    }
    if (millis < 0) {
      return is("ERR MAXLAG is negative");
    }
    if (millis > Consistency.MAX_LAG_MOST) {
      return is("ERR MAXLAG is more than " + Consistency.MAX_LAG_MOST + " milliseconds");
    }
    if (bounded.maxLagMillis() != millis) {
      bounded = new Consistency(Level.ANY, (int) millis);
    }
    consistency = bounded;
    return true;
  }

  private Kind takeUp(Args args, Level level) {
    if (level != Level.SESSION) {
      return wrong("ERR a session token is only valid with SESSION, not with " + level);
    }
    return at + 1 == args.count()
        ? Kind.TAKE_UP
        : wrong("ERR CONSISTENCY SESSION takes one token and no further argument");
  }

  private Kind wrong(String text) {
    error = text;
    return Kind.ERROR;
  }

  private boolean is(String wrong) {
    error = wrong;
    return false;
  }

  private static String shown(Args args, int i) {
    String text = args.text(i);
    return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX);
  }
}
