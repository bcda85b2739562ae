/** The link to one group: its leader, batches, reads and retries. */
package io.pontoon.router.cluster.group;
