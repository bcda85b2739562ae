/** Locks all groups so that their snapshots show one moment. */
package io.pontoon.router.transaction.backup;
