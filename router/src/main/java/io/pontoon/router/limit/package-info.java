/**
 * What one client may take from the others: quotas of users and addresses, the share of a long
 * pipeline, and who is refused under overload. Used by {@code router.client}, which acts on what is
 * decided here. Must not know connections or groups; time is an argument.
 */
package io.pontoon.router.limit;
