/** Strings, counters, bitmaps and HyperLogLogs: all commands whose value is a string. */
package io.pontoon.node.command.string;
