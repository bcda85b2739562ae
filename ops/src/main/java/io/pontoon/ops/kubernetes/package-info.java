/**
 * What a process knows of the Kubernetes that it runs on: which pod it is, its zone, and which pods
 * exist and are wanted. For {@code ops}; knows nothing of nodes and routers.
 */
package io.pontoon.ops.kubernetes;
