package io.pontoon.router.request.state;

import io.pontoon.common.acl.User;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The user that a connection is by the router's start values, while the cluster's users are
 * unknown. It permits only what libraries send at connect, because the cluster may have changed
 * that user.
 */
@NullMarked
public final class EarlyLogin {
  public final User user;

  /** The time until which other commands wait for the cluster's users, as {@code AUTH} would. */
  public final long deadline;

  private final boolean hasPassword;
  private byte @Nullable [] password;

  /** {@code password} is null for a user that needs no {@code AUTH}. */
  public EarlyLogin(User user, byte @Nullable [] password, long deadline) {
    this.user = user;
    this.password = password;
    this.hasPassword = password != null;
    this.deadline = deadline;
  }

  public boolean hasPassword() {
    return hasPassword;
  }

  /** Returns the password for its check against the cluster's users, or null if that has begun. */
  public byte @Nullable [] takePassword() {
    byte[] taken = password;
    password = null;
    return taken;
  }
}
