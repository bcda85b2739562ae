package io.pontoon.common.acl;

/** A rule or a list of users is wrong. The message is for the user, and holds no password. */
public final class AclException extends RuntimeException {
  static final String SYNTAX = "Syntax error";

  public AclException(String message) {
    super(message, null, false, false);
  }
}
