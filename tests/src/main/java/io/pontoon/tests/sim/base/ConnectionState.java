package io.pontoon.tests.sim.base;

import io.pontoon.tests.check.Demand;
import io.pontoon.tests.check.ReadLevel;

/** What a client has told its router of this connection, and what it may take to the next one. */
public final class ConnectionState {
  /**
   * A session's knowledge, as text.
   *
   * @param asked position at which it was asked for
   */
  public record Token(String text, int session, long asked) {}

  private Demand demand = Demand.STRONG;
  private Token token;

  /** A new connection knows of nothing. */
  public void connected(int session) {
    demand = new Demand(ReadLevel.STRONG, Demand.NO_BOUND, session);
  }

  /** Of a command that says nothing itself. */
  public Demand demand() {
    return demand;
  }

  public int session() {
    return demand.session();
  }

  /** From the next command on. */
  public void set(ReadLevel level, long maxLag) {
    demand = with(level, maxLag);
  }

  /** Of a command that says so itself. */
  public Demand with(ReadLevel level, long maxLag) {
    return new Demand(level, maxLag, demand.session());
  }

  /** The last one that this client got; null when it has none. */
  public Token token() {
    return token;
  }

  public void token(Token got) {
    token = got;
  }
}
