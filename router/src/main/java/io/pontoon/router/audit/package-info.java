/**
 * The audit log: which commands it covers, what a record may contain, and the limits on floods. It
 * does no I/O; a thread of the process drains {@link io.pontoon.router.audit.AuditLog}.
 *
 * <h2>Why routers write the log</h2>
 *
 * <p>Routers write the audit log, because only they know the user and the address, and groups hand
 * every script that calls a keyless write back to them. A replicated log would fail exactly when
 * the cluster does. Changes and logins have separate files, since a limit on the rate only delays
 * the rotation that removes a {@code FLUSHALL}. A failing disk makes records coarser instead of
 * refusing commands, so an operator can still repair the cluster. Logback's appenders would drop
 * them silently.
 */
package io.pontoon.router.audit;
