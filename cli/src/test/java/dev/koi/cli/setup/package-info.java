/** Tests of the setup package. */
@NullMarked
package dev.koi.cli.setup;

import org.jspecify.annotations.NullMarked;
