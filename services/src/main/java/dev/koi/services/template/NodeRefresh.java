package dev.koi.services.template;

import dev.koi.services.FolderScan;
import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The result of refreshing all unedited services of a node, as an upgrade does.
 *
 * @param notes a sentence for each service that was refreshed, or left alone because of an edit
 * @param failures a sentence for each service or group that could not be refreshed
 */
public record NodeRefresh(List<String> notes, List<String> failures) {

  /**
   * Refreshes the services of these groups. One that fails does not keep the others from it.
   *
   * @param cause says what an I/O error means
   */
  public static NodeRefresh run(
      GroupFolders folders, Collection<String> groups, Function<IOException, String> cause)
      throws TemplateException {
    NodeRefresh result = new NodeRefresh(new ArrayList<>(), new ArrayList<>());
    for (String group : groups) {
      try {
        for (FolderScan.Service service : folders.services(group)) {
          try {
            result.refresh(group, service);
          } catch (TemplateException e) {
            result.failed(group, service, String.valueOf(e.getMessage()));
          } catch (IOException e) {
            result.failed(group, service, cause.apply(e));
          }
        }
      } catch (IOException e) {
        result.failures.add("Cannot read the services of group " + group + ": " + cause.apply(e));
      }
    }
    return result;
  }

  /** One edited file keeps all old ones: it may use functions that the new ones no longer have. */
  private void refresh(String group, FolderScan.Service service)
      throws TemplateException, IOException {
    if (TemplateStamp.read(service.path()).isEmpty()) {
      return;
    }
    InstalledScripts installed = InstalledScripts.in(service.path());
    if (installed.isOfThisRelease()) {
      return;
    }
    List<String> edited = installed.edited();
    if (edited.isEmpty()) {
      ServiceRefresh.run(service);
      notes.add("Refreshed the scripts of %s in group %s.".formatted(service.name(), group));
    } else {
      notes.add(
          ("Kept the old scripts of %s in group %s, because of edits in: %s. `%s` replaces them and"
                  + " keeps a copy of each edited file.")
              .formatted(
                  service.name(), group, String.join(", ", edited), command(group, service)));
    }
  }

  private void failed(String group, FolderScan.Service service, String cause) {
    failures.add(
        "Cannot refresh %s in group %s: %s\nnext: correct that, then run `%s`"
            .formatted(service.name(), group, cause, command(group, service)));
  }

  private static String command(String group, FolderScan.Service service) {
    return "koi service refresh %s --group %s".formatted(service.name(), group);
  }
}
