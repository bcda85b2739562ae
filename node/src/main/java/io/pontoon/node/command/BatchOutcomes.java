package io.pontoon.node.command;

import io.pontoon.common.command.wire.Outcome;

/** What became of batches of which a router has lost track. */
public interface BatchOutcomes {
  /** Where there are no batches. */
  BatchOutcomes NONE =
      new BatchOutcomes() {
        @Override
        public Answer ask(long session, long batch, int place, long known) {
          return new Answer(Outcome.FORGOTTEN);
        }

        @Override
        public void keep(long session, long batch) {
          // there are none
        }
      };

  /**
   * What is known of one command.
   *
   * @param reply null when it is not kept
   * @param isAlike whether the reply is the same on all replicas
   * @param charge what a copy of the reply counts for if it is not
   */
  record Answer(Outcome outcome, byte[] reply, boolean isAlike, int charge) {
    /** Without a reply. */
    public Answer(Outcome outcome) {
      this(outcome, null, true, 0);
    }
  }

  /**
   * What became of a command; a batch that was not carried out never will be.
   *
   * @param known the index of an entry that is older than the session
   */
  Answer ask(long session, long batch, int place, long known);

  /** Somebody may ask for the replies of this batch: they are kept though the router has them. */
  void keep(long session, long batch);
}
