package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.services.ServiceFile;
import dev.koi.services.ServiceKey;
import dev.koi.services.ServiceKeys;
import dev.koi.services.TemplateStamp;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One service as the definition gives it to one node.
 *
 * @param template null: it consists of its keys and files
 * @param priority null: the template's, or none
 * @param keys the template's parameters and the keys of service.conf
 * @param perNode whether any node has values of its own
 * @param hash of all that
 * @param hasSecrets whether a key has a secret value
 */
public record ServiceDefinition(
    GroupName group,
    ServiceName name,
    @Nullable String template,
    @Nullable Integer priority,
    List<Entry> keys,
    SortedMap<String, ServiceFile> files,
    boolean perNode,
    String hash,
    boolean hasSecrets) {

  /**
   * Of an entry {@code service NAME}.
   *
   * @throws IllegalArgumentException if a name or the priority is wrong
   */
  public static ServiceDefinition of(GroupName group, Entry service, NodeName node) {
    String name = Entries.text(service);
    if (!isLegalName(name)) {
      throw new IllegalArgumentException("not the name of a service: " + name);
    }
    List<Entry> own = DefinitionTree.onNode(service.children(), node);
    List<Entry> keys = new ArrayList<>();
    SortedMap<String, ServiceFile> files = new TreeMap<>();
    for (Entry entry : own) {
      if (DefinitionTree.isFile(entry)) {
        files.put(Entries.text(entry), FileEntries.file(entry));
      } else if (!List.of(DefinitionTree.TEMPLATE, DefinitionTree.PRIORITY).contains(entry.key())) {
        keys.add(entry);
      }
    }
    String priority = Entries.find(own, DefinitionTree.PRIORITY);
    boolean perNode = service.children().stream().anyMatch(DefinitionTree::isNodeValues);
    String text = perNode + "\n" + Entries.write(own);
    return new ServiceDefinition(
        group,
        new ServiceName(name),
        Entries.find(own, DefinitionTree.TEMPLATE),
        priority == null ? null : Integer.valueOf(priority),
        keys,
        files,
        perNode,
        TemplateStamp.hash(text.getBytes(StandardCharsets.UTF_8)),
        Secrets.areInService(keys));
  }

  public static boolean isLegalName(String name) {
    return GroupName.isLegal(name) && Character.isLetter(name.charAt(0));
  }

  /** {@code GROUP/SERVICE}. */
  public String place() {
    return group + "/" + name;
  }

  /** Whether it only holds an address, and so runs nothing but koi's own code. */
  public boolean isPlainAddress() {
    boolean vip = "vip".equals(template == null ? Entries.find(keys, "type") : template);
    return vip
        && files.isEmpty()
        && keys.stream()
            .allMatch(key ->
                ServiceKeys.has(key.key(), ServiceKey.Trait.PLAIN_ADDRESS)
                    || "type vip".equals(line(key)));
  }

  private static String line(Entry key) {
    return key.key() + " " + Entries.text(key);
  }
}
