package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.search.Episode.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a {@code TEMPORARY} index expire. It must delete all its documents at once, not before its
 * time, and no other key.
 */
@NullMarked
final class TemporaryEpisode {
  private static final long SECOND = 1_000_000_000;

  /**
   * How long to wait for the index to expire. The wait is bounded because, after a node's wall
   * clock has jumped, an index may live for an hour.
   */
  private static final long PATIENCE = 5 * SECOND;

  private final SimWorld world;
  private final Episode episode;
  private final List<String> documents = new ArrayList<>();
  private long createdAt;

  TemporaryEpisode(SimWorld world, Episode episode, SimRandom random) {
    this.world = world;
    this.episode = episode;
    for (int i = 2 + random.below(5); i > 0; i--) {
      documents.add(episode.key("d:" + i));
      episode.expect(List.of(Fields.hash(documents.getLast(), 1 + random.below(100))), ":5");
    }
    String ofOtherType = episode.key("d:text");
    String ofOtherPrefix = episode.key("other");
    episode.expect("SET " + ofOtherType + " kept", Episode.OK);
    episode.expect("HSET " + ofOtherPrefix + " n 1", ":1");
    episode.expect(this::create, Episode.OK, reply -> reply.toString().equals(Episode.OK));
    episode.poll(
        "EXISTS " + String.join(" ", documents),
        "all documents for a second at least, and then none",
        this::judge);
    episode.expect(
        "FT._LIST", "no expired index", reply -> !Episode.texts(reply).contains(episode.name));
    episode.expect("EXISTS " + ofOtherType + " " + ofOtherPrefix, ":2");
  }

  Episode episode() {
    return episode;
  }

  private List<String> create() {
    createdAt = world.now();
    return episode.words("FT.CREATE NAME TEMPORARY 1 PREFIX 1 NAMEd: SCHEMA n NUMERIC");
  }

  private Verdict judge(Reply existing) {
    long age = world.now() - createdAt;
    boolean isTimeUncertain = world.nemesis().hasSetNodeClock();
    if (existing.toString().equals(":" + documents.size())) {
      return isTimeUncertain && age > PATIENCE ? Verdict.GIVE_UP : Verdict.NOT_YET;
    } else if (!existing.toString().equals(":0") || (age < SECOND && !isTimeUncertain)) {
      return Verdict.WRONG;
    }
    world.coverage().add(RareEvent.TEMPORARY_INDEX_EXPIRED, 1);
    return Verdict.RIGHT;
  }
}
