/** What the benchmark workloads share: their options, the servers, and the load generator. */
package io.pontoon.tests.bench.harness;
