package io.pontoon.common.search;

import org.jspecify.annotations.NullMarked;

/** How a field's values are indexed. The names are the keywords of FT.CREATE. */
@NullMarked
public enum FieldType {
  TEXT,
  TAG,
  NUMERIC,
  GEO,
  VECTOR,
  GEOSHAPE
}
