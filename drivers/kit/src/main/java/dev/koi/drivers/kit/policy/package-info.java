/** Pure rules that hold for any database: disk space, stalls and copies that are set aside. */
@NullMarked
package dev.koi.drivers.kit.policy;

import org.jspecify.annotations.NullMarked;
