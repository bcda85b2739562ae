/** Backup files and their directory. */
package io.pontoon.ops.backup;
