/** The time series commands that ask all groups, because they find their series by labels. */
package io.pontoon.router.command.series;
