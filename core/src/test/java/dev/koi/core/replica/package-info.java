/** Tests of the runner's side of replication. */
@NullMarked
package dev.koi.core.replica;

import org.jspecify.annotations.NullMarked;
