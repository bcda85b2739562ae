/**
 * What commands for keys of any type, dumps and backups need from each type of value. The package
 * of each type implements it, and {@code key.DataTypes} lists the implementations.
 */
package io.pontoon.node.command.type;
