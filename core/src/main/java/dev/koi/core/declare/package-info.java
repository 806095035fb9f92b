/**
 * Which groups a node's definitions add, change and remove. Start at {@code DeclarationPlanner}.
 */
@NullMarked
package dev.koi.core.declare;

import org.jspecify.annotations.NullMarked;
