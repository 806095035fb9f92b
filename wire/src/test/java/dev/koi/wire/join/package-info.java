/** Tests of tokens and the join exchange. */
@NullMarked
package dev.koi.wire.join;

import org.jspecify.annotations.NullMarked;
