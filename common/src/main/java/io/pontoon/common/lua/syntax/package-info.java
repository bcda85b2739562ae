/**
 * Lua 5.1 source text to a syntax tree in which every name is resolved. Knows nothing of how the
 * tree is run. Text is held with one byte in each character (ISO 8859-1).
 */
package io.pontoon.common.lua.syntax;
