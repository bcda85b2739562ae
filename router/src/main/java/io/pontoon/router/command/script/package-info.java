/** The handlers of EVAL, FCALL, SCRIPT and FUNCTION, and of transactions that must be planned. */
package io.pontoon.router.command.script;
