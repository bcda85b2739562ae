/**
 * What clients do with several keys at once, and what must come of it whatever breaks meanwhile:
 * {@link io.pontoon.tests.together.SeveralKeys}, and {@link io.pontoon.tests.together.Pipelines} in
 * the simulator. The simulator's clients and those of {@code pontoon verify} carry it out. Must not
 * know how commands travel: it sees words and replies.
 */
package io.pontoon.tests.together;
