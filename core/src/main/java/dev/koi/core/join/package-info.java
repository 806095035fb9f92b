/** Who may join a cluster, and what the store records about those who did. */
@NullMarked
package dev.koi.core.join;

import org.jspecify.annotations.NullMarked;
