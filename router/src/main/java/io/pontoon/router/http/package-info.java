/**
 * The REST API and the web console on the router's HTTP port. Each HTTP connection is a client of
 * the same gate as the RESP port, so users, ACL rules, limits and protected mode apply unchanged.
 */
package io.pontoon.router.http;
