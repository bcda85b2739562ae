/** Turns Netty's leak reports into failures, in the tests of all modules. */
package io.pontoon.common.leak;
