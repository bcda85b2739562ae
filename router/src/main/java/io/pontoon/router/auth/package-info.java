/**
 * Who a client is: the users as a router has them, passwords checked off the event loops, start
 * values, changes of users, and the log of what was denied. Called by the router's commands and
 * connections, and knows neither.
 */
package io.pontoon.router.auth;
