/** Tests of what status says. */
@NullMarked
package dev.koi.node.status;

import org.jspecify.annotations.NullMarked;
