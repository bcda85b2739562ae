/**
 * Definitions of search indexes, which routers and nodes share. Names and values in this package
 * and those below it are byte strings: each character represents one byte. Start with {@code
 * IndexDefinition}.
 */
package io.pontoon.common.search;
