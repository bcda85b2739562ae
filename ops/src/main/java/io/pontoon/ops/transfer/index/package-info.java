/** Recreates the definitions of search indexes in Pontoon, from a server or from a backup. */
package io.pontoon.ops.transfer.index;
