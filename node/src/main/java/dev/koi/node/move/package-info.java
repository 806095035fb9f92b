/** Prepares planned moves: {@code PrepareRequests} asks, and {@code PrepareAgent} answers. */
@NullMarked
package dev.koi.node.move;

import org.jspecify.annotations.NullMarked;
