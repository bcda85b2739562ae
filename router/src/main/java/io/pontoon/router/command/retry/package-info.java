/**
 * The handlers for exactly-once retries: CLIENT SESSION with its numbered writes, and CLIENT
 * OUTCOME.
 */
package io.pontoon.router.command.retry;
