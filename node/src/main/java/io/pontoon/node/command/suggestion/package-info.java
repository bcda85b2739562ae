/**
 * Suggestion dictionaries for auto-completion: the type of value and the FT.SUG commands. Start
 * with {@code Suggestions}.
 */
package io.pontoon.node.command.suggestion;
