/**
 * The encoding of commands, transaction parts and their special replies in frames and log entries.
 */
package io.pontoon.common.command.wire;
