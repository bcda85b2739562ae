/** Plans the MULTI blocks, numbered writes and single commands that no group can execute alone. */
package io.pontoon.router.command.plan;
