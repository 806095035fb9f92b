/**
 * The cluster definition: its syntax, secrets, signature, differences and edits, and the service
 * folders that it stands for. Start at {@link dev.koi.services.definition.DefinitionParser}.
 */
@NullMarked
package dev.koi.services.definition;

import org.jspecify.annotations.NullMarked;
