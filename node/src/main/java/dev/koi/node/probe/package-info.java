/** Uses a group's services as a client would. Start with {@code GroupProbes}. */
@NullMarked
package dev.koi.node.probe;

import org.jspecify.annotations.NullMarked;
