/** Checks that transactions and pipelines are strictly serializable. */
package io.pontoon.tests.check.serial;
