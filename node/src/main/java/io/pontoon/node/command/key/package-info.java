/**
 * Commands for keys of any type and for whole databases: delete, rename, expire, scan, sort and
 * inspect.
 */
package io.pontoon.node.command.key;
