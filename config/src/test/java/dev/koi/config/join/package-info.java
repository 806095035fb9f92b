/** Tests of tokens and the join exchange. */
@NullMarked
package dev.koi.config.join;

import org.jspecify.annotations.NullMarked;
