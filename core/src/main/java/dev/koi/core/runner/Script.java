package dev.koi.core.runner;

import org.jspecify.annotations.Nullable;

/**
 * A script as it was found on disk. The identity is kept because a demote that is edited while it
 * runs proves nothing (SAFETY R5).
 *
 * @param path the executable
 * @param device of its file
 * @param inode of its file
 * @param hash of its content, in hexadecimal; of a large file, followed by a dash and its time of change
 * @param executable false: it is listed only so that a demotion does not take it for absent
 * @param defect why it cannot be run, null if no reason is known
 */
public record Script(
    String path, long device, long inode, String hash, boolean executable, @Nullable String defect) {

  /** An executable without a known defect. */
  public Script(String path, long device, long inode, String hash) {
    this(path, device, inode, hash, true, null);
  }

  /** The part of the hash that is equal for equal files on different nodes. */
  public String content() {
    int dash = hash.indexOf('-');
    return dash < 0 ? hash : hash.substring(0, dash);
  }

  /** Any file that lies there when it is run. */
  public static Script whatever(String path) {
    return new Script(path, 0, 0, "");
  }
}
