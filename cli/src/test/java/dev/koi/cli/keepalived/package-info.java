/** Tests of the import from keepalived. */
@NullMarked
package dev.koi.cli.keepalived;

import org.jspecify.annotations.NullMarked;
