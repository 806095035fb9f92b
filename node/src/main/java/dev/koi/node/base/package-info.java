/** This node's identity, its settings and its outgoing messages. */
@NullMarked
package dev.koi.node.base;

import org.jspecify.annotations.NullMarked;
