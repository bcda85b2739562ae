/** The points and polygons of GEOSHAPE fields. JTS validates and compares them. */
package io.pontoon.node.search.shape;
