/**
 * The libraries that Redis gives its scripts: base, string, table, math, coroutine, cjson,
 * cmsgpack, bit and struct. None reaches outside of the run. A function whose work is more than one
 * pass over one string or table is a {@link io.pontoon.common.lua.vm.Task}.
 */
package io.pontoon.common.lua.library;
