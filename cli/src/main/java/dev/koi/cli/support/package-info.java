/**
 * The archive of {@code koi doctor --bundle}, without secrets. Start at {@link
 * dev.koi.cli.support.SupportBundle}.
 */
@NullMarked
package dev.koi.cli.support;

import org.jspecify.annotations.NullMarked;
