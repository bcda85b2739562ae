/**
 * {@code pontoon cli}: the interactive shell and the one-shot verbs. Only {@code TerminalShell}
 * loads JLine.
 */
package io.pontoon.ops.shell;
