/** The cluster definition: its syntax, secrets, stored form, differences and edits. */
@NullMarked
package dev.koi.services.definition;

import org.jspecify.annotations.NullMarked;
