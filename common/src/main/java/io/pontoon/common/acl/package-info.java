/**
 * Users and what they may do: the rules of Redis's ACL, password hashes, and the users as the
 * cluster's map holds them. Pure; routers check each command here, and groups the calls of scripts.
 * Knows no connection.
 */
package io.pontoon.common.acl;
