/** Inspects the services folder, for the daemon that runs it and for {@code koi config check}. */
@NullMarked
package dev.koi.services;

import org.jspecify.annotations.NullMarked;
