/** Sends requests to a daemon, over its Unix socket or over the network. */
@NullMarked
package dev.koi.cli.client;

import org.jspecify.annotations.NullMarked;
