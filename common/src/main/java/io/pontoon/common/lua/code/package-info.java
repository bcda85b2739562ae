/**
 * The instruction set of the register machine, and the compiler from syntax trees to it. Its
 * results are immutable, so threads may share them.
 */
package io.pontoon.common.lua.code;
