/**
 * Commands that only routers send: transactions, scripts, blocking, sessions, messages and the
 * transfer of values between groups. They execute the commands that they contain through {@code
 * CommandRunner}.
 */
package io.pontoon.node.command.internal;
