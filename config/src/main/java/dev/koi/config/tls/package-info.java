/**
 * Certificates and keys in PEM. {@link dev.koi.config.tls.CredentialFiles} checks all that a
 * configuration names, for {@code koi config check}, a reload and {@code koi status}.
 */
@NullMarked
package dev.koi.config.tls;

import org.jspecify.annotations.NullMarked;
