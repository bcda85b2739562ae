/**
 * The FT commands: a loop's copy of the catalog, queries over all slots, and one handler for each
 * command. It knows no connection, so the same handlers serve MULTI and scripts.
 */
package io.pontoon.router.search;
