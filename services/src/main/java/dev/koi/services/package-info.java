/**
 * Inspects the services folder, for the daemon that runs it and for {@code koi config check}.
 * {@link dev.koi.services.template} writes such folders, and {@link dev.koi.services.definition}
 * describes those of a whole cluster.
 */
@NullMarked
package dev.koi.services;

import org.jspecify.annotations.NullMarked;
