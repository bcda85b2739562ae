package io.pontoon.router.limit;

/** The figures of a quota, as settings and metrics name them. */
enum Limit {
  COMMANDS,
  BYTES,
  CONNECTIONS,
  OUTPUT,
  TIME,
  MEMORY
}
