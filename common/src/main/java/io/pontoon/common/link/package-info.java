/**
 * The one mechanism for commands that reach keys which they do not name, because a stored value
 * links to them.
 *
 * <p>Such a command travels like any other. If it needs a linked key, its group refuses it without
 * any change, as it refuses a script that needs a key of another group. The router then plans it as
 * it plans that script: the type's procedure makes calls that each touch only the keys they name,
 * and all of them commit as one transaction.
 *
 * <p>A read is first tried without a plan and without locks: its calls are plain reads, which count
 * if none of their keys has changed meanwhile. The refusal of a read carries its key's links, so it
 * serves as the first of those calls.
 *
 * <p>A data type supports links with the trait {@code follows_links} on its rows, a procedure in
 * {@link io.pontoon.common.link.LinkedCommands}, and the methods for links of its {@code DataType}.
 */
package io.pontoon.common.link;
