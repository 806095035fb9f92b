-- Whether replay gets to this position. It ends the queries that hold it up, as a promotion does.
-- A pause stays: resuming one that a low limit has caused would shut the server down.
SET koi.lsn = :'lsn';
DO $$ BEGIN
  WHILE pg_last_wal_replay_lsn() - '0/0' < current_setting('koi.lsn')::numeric
    AND NOT pg_is_wal_replay_paused() AND NOT EXISTS (SELECT FROM pg_stat_activity
      WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval') LOOP
    PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND EXISTS (
      SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
      AND (wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%'
        OR wait_event = 'BufferCleanup')); -- the name of BufferPin from version 19 on
    PERFORM pg_sleep(0.01);
    COMMIT;
  END LOOP;
END $$;
SELECT pg_last_wal_replay_lsn() - '0/0' >= :lsn;
