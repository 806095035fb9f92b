/** The state file: what this node must not forget across a restart. */
@NullMarked
package dev.koi.node.state;

import org.jspecify.annotations.NullMarked;
