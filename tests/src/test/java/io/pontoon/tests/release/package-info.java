/**
 * Compatibility with released builds. For each release, {@code ops/record-release} stores a data
 * directory that it wrote, what it read from that directory, its public names and its replies in
 * {@code tests/src/test/resources/releases}. The tests here compare the current build with these
 * records.
 *
 * <h2>The replies of releases</h2>
 *
 * <p>{@code ops/record-release} records conversations with each release, in RESP2 and RESP3: the
 * examples of its manual, drawn commands of every data row with malformed ones, and the queries,
 * scripts and server commands of {@code tests/src/test/resources/conversations.txt}. {@code
 * ConversationsTest} fails for a row without a conversation, apart from seven that it names.
 *
 * <p>{@code mvn verify} replays those of 0.5.0 and 0.6.0 on their upgraded data directories. The
 * long part {@code replies} replays every release before and after {@code UPGRADE FINISH}, and
 * 0.5.0 and 0.6.0 also after a restore of their archives into a new cluster.
 *
 * <p>{@code corrections.txt} in the same directory lists each accepted difference with its reason:
 * a corrected wrong result, something that the release refused and that works now, or one of a few
 * texts that release 350ef013 changed. An unlisted difference fails, and so does a listed one that
 * no longer occurs.
 *
 * <p>Errors are always compared exactly. {@code Comparison} names the rows whose other replies are
 * compared only in part, because they are random or depend on a clock or the machines. A
 * conversation has one connection, so messages, keyspace events and woken clients are not recorded.
 */
package io.pontoon.tests.release;
