package dev.koi.core.message;

import dev.koi.core.name.GroupName;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/** An immutable list of group reports that also finds one by name in constant time. */
final class IndexedReports extends AbstractList<GroupReport> implements RandomAccess {

  private final List<GroupReport> reports;
  private final Map<GroupName, GroupReport> byName;

  private IndexedReports(List<GroupReport> reports) {
    this.reports = List.copyOf(reports);
    this.byName = HashMap.newHashMap(reports.size());
    this.reports.forEach(report -> byName.putIfAbsent(report.group(), report));
  }

  /** The list itself if it is indexed already. */
  static IndexedReports of(List<GroupReport> reports) {
    return reports instanceof IndexedReports indexed ? indexed : new IndexedReports(reports);
  }

  @Nullable GroupReport find(GroupName name) {
    return byName.get(name);
  }

  @Override
  public GroupReport get(int index) {
    return reports.get(index);
  }

  @Override
  public int size() {
    return reports.size();
  }
}
