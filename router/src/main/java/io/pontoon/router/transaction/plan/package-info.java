/**
 * Transactions whose commands depend on earlier replies, such as scripts: they are planned by trial
 * runs, and the plan is then prepared.
 */
package io.pontoon.router.transaction.plan;
