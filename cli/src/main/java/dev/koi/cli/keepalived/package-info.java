/**
 * Translates keepalived.conf. {@link dev.koi.cli.keepalived.Translator} reads the files of the
 * nodes into a {@link dev.koi.cli.keepalived.Translation}, which {@link
 * dev.koi.cli.keepalived.DefinitionWriter} writes as a cluster definition. No message repeats a
 * line of the input, because it may hold a password.
 */
@NullMarked
package dev.koi.cli.keepalived;

import org.jspecify.annotations.NullMarked;
