/** Does a node's part of a drill, and asks for scheduled ones. Start with {@code DrillAgent}. */
@NullMarked
package dev.koi.node.drill;

import org.jspecify.annotations.NullMarked;
