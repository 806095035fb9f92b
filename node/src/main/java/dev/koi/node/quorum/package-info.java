/** What the controller needs of a backend, free of the types of any one of them. */
@NullMarked
package dev.koi.node.quorum;

import org.jspecify.annotations.NullMarked;
