/** Read-only views of the cluster: status, problems, events and failures. */
@NullMarked
package dev.koi.node.status;

import org.jspecify.annotations.NullMarked;
