/** The workload {@code tiering}, which measures cold values on disk inside control groups. */
package io.pontoon.tests.bench.tiering;
