package dev.koi.wire.datagram;

import dev.koi.core.message.EventDetail;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Message.News;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.wire.proto.NewsProto;

/** What happened, each way. An empty name means none: no name is empty. */
final class NewsFields {

  private NewsFields() {}

  static NewsProto.News news(News m) {
    NewsProto.News.Builder b = NewsProto.News.newBuilder().setStart(m.start()).setFirst(m.first());
    m.items().forEach(item -> b.addItems(item(item)));
    return b.build();
  }

  static News news(NewsProto.News p) {
    return new News(
        p.getStart(), p.getFirst(), p.getItemsList().stream().map(NewsFields::item).toList());
  }

  private static NewsProto.Happening item(News.Item item) {
    Happening happening = item.happening();
    Happening.Subject subject = happening.subject();
    NewsProto.Happening.Builder b =
        NewsProto.Happening.newBuilder()
            .setAgeNanos(Fields.nanos(item.age()))
            .setWhat(happening.what())
            .setWhy(happening.why())
            .setGroup(subject.group() == null ? "" : subject.group().text())
            .setService(subject.service() == null ? "" : subject.service().text())
            .setNode(subject.node() == null ? "" : subject.node().text());
    if (subject.epoch() != null) {
      b.setEpoch(subject.epoch().number());
    }
    if (happening.took() != null) {
      b.setTookNanos(Fields.nanos(happening.took()));
    }
    EventDetail detail = happening.detail();
    b.setCode(detail.code())
        .setSilenceNanos(Fields.nanos(detail.silence()))
        .setBy(HistoryCodec.orEmpty(detail.by()))
        .setReason(HistoryCodec.orEmpty(detail.reason()));
    for (EventDetail.ScriptRun run : detail.scripts()) {
      b.addScripts(
          NewsProto.ScriptRun.newBuilder()
              .setService(run.service())
              .setAction(run.action())
              .setBeganAgoNanos(Fields.nanos(run.beganAgo()))
              .setTookNanos(Fields.nanos(run.took()))
              .setFailed(run.failed())
              .setOutput(HistoryCodec.orEmpty(run.output())));
    }
    return b.build();
  }

  private static News.Item item(NewsProto.Happening p) {
    Happening.Subject subject =
        new Happening.Subject(
            p.getGroup().isEmpty() ? null : new GroupName(p.getGroup()),
            p.getService().isEmpty() ? null : new ServiceName(p.getService()),
            p.hasEpoch() ? new Epoch(p.getEpoch()) : null,
            p.getNode().isEmpty() ? null : new NodeName(p.getNode()));
    Happening happening =
        new Happening(
            p.getWhat(),
            subject,
            p.hasTookNanos() ? Fields.duration(p.getTookNanos()) : null,
            p.getWhy(),
            new EventDetail(
                p.getCode(),
                Fields.duration(p.getSilenceNanos()),
                HistoryCodec.orNull(p.getBy()),
                HistoryCodec.orNull(p.getReason()),
                p.getScriptsList().stream().map(NewsFields::script).toList()));
    return new News.Item(Fields.duration(p.getAgeNanos()), happening);
  }

  private static EventDetail.ScriptRun script(NewsProto.ScriptRun p) {
    return new EventDetail.ScriptRun(
        p.getService(),
        p.getAction(),
        Fields.duration(p.getBeganAgoNanos()),
        Fields.duration(p.getTookNanos()),
        p.getFailed(),
        HistoryCodec.orNull(p.getOutput()));
  }
}
