/**
 * The command table as data, and how a command stands in frames and log. Router, node and docs read
 * it; nobody else decides arity or keys. Must not know how a command is carried out.
 *
 * <h2>Exact commands</h2>
 *
 * <p>A command is exact if it touches only the keys that it names. Its row claims that with the
 * trait {@code named_keys}, and {@code AccessCheck} asserts the claim at every access in tests and
 * simulations. {@code KeyReach} gives this one definition to all mechanisms:
 *
 * <ul>
 *   <li>Reservations: an exact command reserves its keys and waits only for those. Any other ends
 *       its run, and waits for all reservations of its group.
 *   <li>Locks: an exact command waits for its keys, and any other for all locks of its group.
 *       {@code MOVE}, {@code SORT} and scripts have narrower rules in {@code LockedKeys} and {@code
 *       AppliedScript}.
 *   <li>Validated reads: an exact read is repeated if one of its keys has changed, and any other if
 *       its group has applied anything.
 *   <li>The near cache: an exact write invalidates its keys, and any other write everything.
 * </ul>
 */
package io.pontoon.common.command;
