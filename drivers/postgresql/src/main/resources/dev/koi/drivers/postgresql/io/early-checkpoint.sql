-- After the move, each standby receives the last segment twice from its beginning before it acknowledges a
-- commit. With an archive, the shutdown itself begins a new segment.
SELECT count(pg_switch_wal()) WHERE current_setting('archive_mode') = 'off'
  AND (pg_current_wal_lsn() - '0/0') % pg_size_bytes(current_setting('wal_segment_size')) > 1048576 \gset
CHECKPOINT;
