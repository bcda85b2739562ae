/** The handlers of MULTI, EXEC, DISCARD, WATCH and UNWATCH. */
package io.pontoon.router.command.multi;
