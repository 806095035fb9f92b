/** Small helpers for Linux that several adapters use. They use no other package of the node. */
@NullMarked
package dev.koi.node.os;

import org.jspecify.annotations.NullMarked;
