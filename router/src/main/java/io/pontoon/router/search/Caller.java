package io.pontoon.router.search;

import io.pontoon.common.acl.Permissions;
import io.pontoon.router.limit.MemoryQuota;
import org.jspecify.annotations.NullMarked;

/**
 * The sender of an FT command, and the protocol of its reply.
 *
 * @param user the user's name
 */
@NullMarked
public record Caller(
    String user, Permissions permissions, MemoryQuota quota, int database, boolean resp3) {}
