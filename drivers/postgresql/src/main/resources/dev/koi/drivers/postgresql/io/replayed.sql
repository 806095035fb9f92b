SELECT pg_wal_replay_resume() \gset
SELECT CASE WHEN pg_last_wal_replay_lsn() - '0/0' >= :lsn OR EXISTS (SELECT FROM pg_stat_activity
              WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval') THEN 'done'
            ELSE pg_last_wal_replay_lsn()::text END;
