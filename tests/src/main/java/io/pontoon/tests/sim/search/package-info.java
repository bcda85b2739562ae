/**
 * Simulated clients that write documents, build indexes and search, and the check of each result
 * against the history of all documents. Episodes send the other data commands that routers execute.
 * Called by the world's clients.
 */
package io.pontoon.tests.sim.search;
