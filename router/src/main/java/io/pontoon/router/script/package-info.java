/**
 * Scripts and functions as a router sees them: which ones the cluster knows, and how those run that
 * no single group can. Called by {@code router.client}; must not know connections or sockets.
 */
package io.pontoon.router.script;
