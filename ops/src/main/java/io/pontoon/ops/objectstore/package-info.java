/**
 * Object storage for archives and dumps: S3 or a directory, and the compression and encryption of
 * one object. It knows nothing of an object's content. Only command-line tools use it, so servers
 * load no class of the AWS SDK.
 */
package io.pontoon.ops.objectstore;
