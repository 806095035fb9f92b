/** Service templates: reads them, checks their parameters, and writes service folders from them. */
@NullMarked
package dev.koi.services.template;

import org.jspecify.annotations.NullMarked;
