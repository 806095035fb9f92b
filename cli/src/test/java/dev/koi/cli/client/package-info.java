/** Tests of the client package. */
@NullMarked
package dev.koi.cli.client;

import org.jspecify.annotations.NullMarked;
