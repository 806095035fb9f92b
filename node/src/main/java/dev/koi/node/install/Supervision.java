package dev.koi.node.install;

import dev.koi.services.template.TemplateCheck;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Whether something demotes for this daemon after a crash, and starts it again. */
final class Supervision {

  /** Set to 1 by an administrator whose supervisor is not systemd. */
  private static final String VARIABLE = "KOI_SUPERVISED";

  private static final Pattern UNIT = Pattern.compile("(?m)/([^/\\n]+\\.service)(/[^.\\n]*)?$");

  private Supervision() {}

  /** Why this daemon must not crash, or be fenced; null if it may. It blocks. */
  static @Nullable String obstacle(
      Map<String, String> environment, boolean guarded, boolean afterReboot) throws IOException {
    if (!guarded && !afterReboot) {
      return "node.guard is off, so nothing would demote the master when its daemon crashes; leave"
          + " out --fault";
    }
    if ("1".equals(environment.get(VARIABLE))) {
      return null;
    }
    Matcher unit = UNIT.matcher(Files.readString(Path.of("/proc/self/cgroup")));
    if (!unit.find()) {
      return judge("", List.of(), 0, afterReboot);
    }
    ProcessBuilder show =
        new ProcessBuilder(
            "systemctl", "show", "-p", "MainPID,Restart,UnitFileState", "--", unit.group(1));
    try {
      List<String> properties = TemplateCheck.run(show, Path.of("/"), "systemctl show");
      return judge(unit.group(1), properties, ProcessHandle.current().pid(), afterReboot);
    } catch (TemplateException e) {
      return "cannot find out whether systemd restarts koinode: " + e.getMessage();
    }
  }

  static @Nullable String judge(String unit, List<String> properties, long pid, boolean reboot) {
    if (!properties.contains("MainPID=" + pid)) {
      return "systemd does not run this koinode, so nothing may start it again. If another"
          + " supervisor does, give koinode the variable "
          + VARIABLE
          + "=1";
    }
    if (reboot) {
      return properties.contains("UnitFileState=enabled")
          ? null
          : "koinode would not start after a reboot; run `systemctl enable " + unit + "`";
    }
    return properties.contains("Restart=always") || properties.contains("Restart=on-failure")
        ? null
        : "systemd would not restart koinode after a crash; set Restart=on-failure in " + unit;
  }
}
