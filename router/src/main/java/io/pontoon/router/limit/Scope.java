package io.pontoon.router.limit;

/** Who has a quota, as settings and metrics name it. */
enum Scope {
  USER,
  ADDRESS
}
