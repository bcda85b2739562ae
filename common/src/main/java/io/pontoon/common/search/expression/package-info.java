/** The expressions of APPLY and FILTER: their parser, operators and functions. Pure. */
package io.pontoon.common.search.expression;
