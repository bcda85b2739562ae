/**
 * The slow commands, hot keys and clients of the whole cluster. Each router and each node's client
 * port knows its own, and any of them can ask all others without a leader.
 *
 * <h2>Views of the whole cluster</h2>
 *
 * <p>{@code ACTIVITY} sends its requests as gossip frames with a subject of their own. Nodes of
 * every release relay those between routers, and no group needs a leader. Routers report only when
 * asked, and the asking router filters by its user, so that all viewers of a console share one
 * survey.
 *
 * <p>Hot keys are sampled at random gaps that quadruple every 512 samples and start again every 10
 * s. A quiet router therefore counts exactly, and a command that is not sampled costs a decrement.
 *
 * <p>Rejected: pub/sub and the meta group's log, which need a majority just when the views matter
 * most; counting keys on the leaders, which miss reads from followers and the near cache.
 *
 * <h2>Limits of a survey</h2>
 *
 * <p>{@code count} is 10 by default and at most 1,000. A router sends fewer entries if they exceed
 * 60 KiB after compression, or if all routers would send more than 10,000. A client's name is cut
 * to 256 bytes.
 *
 * <p>A dead router is listed as missing for ten minutes. Hot keys count the first eight keys that a
 * command names, and the first 512 bytes of each. A script counts as a write unless it is called
 * read-only.
 */
package io.pontoon.router.activity;
