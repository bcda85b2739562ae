package io.pontoon.router.activity;

import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientFields;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** The sort key of the client list that operators see. */
@NullMarked
record ClientRank(long unreadBytes, long heldBytes, long commands) {
  static final Comparator<ClientRank> FIRST_TO_LAST =
      Comparator.comparingLong(ClientRank::unreadBytes)
          .thenComparingLong(ClientRank::heldBytes)
          .thenComparingLong(ClientRank::commands)
          .reversed();

  /**
   * Clients are ranked by the memory that the router holds for them, counted in multiples of this
   * size. Any busy client briefly holds a few bytes, which must not reorder the list.
   */
  private static final int HELD_BYTES_UNIT = 64 << 10;

  static ClientRank of(ClientContext client) {
    return new ClientRank(
        client.transport().unsentBytes(),
        ClientFields.totalBytes(client) / HELD_BYTES_UNIT * HELD_BYTES_UNIT,
        client.state().answered);
  }
}
