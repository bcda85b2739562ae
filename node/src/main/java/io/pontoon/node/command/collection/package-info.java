/**
 * What the commands of several collection types share: scans, random picks, multi-key pops and
 * differences.
 */
package io.pontoon.node.command.collection;
