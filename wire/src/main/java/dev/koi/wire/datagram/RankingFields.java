package dev.koi.wire.datagram;

import dev.koi.core.message.RankingCheck;
import dev.koi.wire.proto.Proto;
import dev.koi.wire.proto.Proto.RankingCheck.Result;

/** Writes and reads the result of a ranking check. */
final class RankingFields {

  private RankingFields() {}

  static Proto.RankingCheck write(RankingCheck check) {
    Result result =
        switch (check.result()) {
          case PENDING -> Result.RESULT_PENDING;
          case PASSING -> Result.RESULT_PASSING;
          case SUSPECT -> Result.RESULT_SUSPECT;
          case FAILING -> Result.RESULT_FAILING;
        };
    return Proto.RankingCheck.newBuilder()
        .setResult(result)
        .setIntervalNanos(Fields.nanos(check.interval()))
        .build();
  }

  static RankingCheck read(Proto.RankingCheck p) {
    RankingCheck.Result result =
        switch (p.getResult()) {
          case RESULT_PENDING -> RankingCheck.Result.PENDING;
          case RESULT_PASSING -> RankingCheck.Result.PASSING;
          case RESULT_SUSPECT -> RankingCheck.Result.SUSPECT;
          case RESULT_FAILING -> RankingCheck.Result.FAILING;
          case RESULT_UNSPECIFIED, UNRECOGNIZED -> throw Words.unknown("result of a ranking check");
        };
    return new RankingCheck(result, Fields.duration(p.getIntervalNanos()));
  }
}
