/**
 * Scripts and function libraries as Redis 7.2 runs them: their first line, the globals that they
 * see, {@code redis.*}, and replies to and from Lua values. Pure: a {@link
 * io.pontoon.common.script.ScriptRun} stops at each command, and its owner carries that out.
 */
package io.pontoon.common.script;
