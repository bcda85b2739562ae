/**
 * What groups answer to search commands, and how a router merges their answers into a reply that
 * does not depend on where keys are. Start with {@code SearchRounds}.
 */
package io.pontoon.common.search.result;
