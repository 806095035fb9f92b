-- The role and the position where that is simple. Otherwise position.sql decides.
SELECT CASE WHEN pg_is_in_recovery()
  THEN (SELECT 'streaming ' || pg_last_wal_replay_lsn() FROM pg_stat_wal_receiver)
  ELSE (SELECT 'primary ' || flushed FROM pg_current_wal_flush_lsn() AS flushed
        WHERE (flushed - '0/0') % current_setting('wal_block_size')::int <> 0) END;
