/** The handlers of BACKUP. */
package io.pontoon.router.command.backup;
