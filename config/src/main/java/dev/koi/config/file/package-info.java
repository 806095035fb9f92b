/** Reads files within limits, writes them durably, and checks who may change a path. */
@NullMarked
package dev.koi.config.file;

import org.jspecify.annotations.NullMarked;
