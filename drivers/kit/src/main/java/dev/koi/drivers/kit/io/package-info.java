/** Files, processes and programs. Each error becomes a failure that names its place and cause. */
@NullMarked
package dev.koi.drivers.kit.io;

import org.jspecify.annotations.NullMarked;
