/**
 * Lua's values, and the machine that runs compiled functions. All frames are on the heap, so a run
 * can stop after any step and go on later; steps and memory are counted, never measured, so every
 * replica stops at the same place (decision 0018). Knows nothing of Redis.
 *
 * <p>A Lua value is null (nil), a Boolean, a Double, a String with one byte in each character, or a
 * {@link io.pontoon.common.lua.vm.LuaObject}. The <em>results</em> of a call are one value, or an
 * {@code Object[]} of any number of them.
 */
package io.pontoon.common.lua.vm;
