/** What a service's {@code service.conf} says, as values. */
@NullMarked
package dev.koi.core.service;

import org.jspecify.annotations.NullMarked;
