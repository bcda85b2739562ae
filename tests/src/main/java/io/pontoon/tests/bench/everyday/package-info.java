/** The workload {@code everyday}: common uses of the newer types and of search, through Jedis. */
package io.pontoon.tests.bench.everyday;
