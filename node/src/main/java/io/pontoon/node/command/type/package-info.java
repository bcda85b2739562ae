/**
 * The interfaces through which generic key commands, dumps and backups use each type of value. Each
 * type's package implements them, and {@code key.DataTypes} lists the implementations.
 */
package io.pontoon.node.command.type;
