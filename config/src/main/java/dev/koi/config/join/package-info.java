/** Join tokens, and the exchange in which a new node gets the cluster key. */
@NullMarked
package dev.koi.config.join;

import org.jspecify.annotations.NullMarked;
