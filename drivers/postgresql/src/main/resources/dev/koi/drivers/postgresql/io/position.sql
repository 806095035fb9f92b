IDENTIFY_SYSTEM \gset before_
SET synchronous_commit = local;
-- A primary that has flushed up to a page boundary may be inside a record, which a crash would take back.
-- It then commits an empty message, to have the end of a record to report.
SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'primary'
            WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) THEN 'streaming' ELSE 'detached' END AS role,
       CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
            ELSE (SELECT CASE WHEN (flushed - '0/0') % current_setting('wal_block_size')::int <> 0
                              THEN flushed ELSE pg_logical_emit_message(true, 'koi', '') END
                  FROM pg_current_wal_flush_lsn() AS flushed) END - '0/0' AS lsn,
       CASE WHEN EXISTS (SELECT FROM pg_stat_get_activity(NULL)
                         WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval')
            THEN 0 ELSE coalesce(pg_last_wal_receive_lsn() - '0/0', 0) END AS received \gset
IDENTIFY_SYSTEM \gset after_
\echo :role :before_timeline :after_timeline :lsn :received
