-- Waits up to a second until the server has all that the master had.
-- flushed_lsn moves only when WAL arrives that is new, so replay counts too.
SET koi.timeline = :'timeline';
SET koi.lsn = :'lsn';
SET koi.streaming = false;
DO $$ BEGIN
  FOR attempt IN 1..100 LOOP
    IF EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'
               AND received_tli = current_setting('koi.timeline')::int
               AND greatest(flushed_lsn, pg_last_wal_replay_lsn()) - '0/0'
                   >= current_setting('koi.lsn')::numeric) THEN
      SET koi.streaming = true;
      EXIT;
    END IF;
    PERFORM pg_sleep(0.01);
    COMMIT;
  END LOOP;
END $$;
-- Slots from a time as primary would make a standby keep WAL, and keep it from copying the master's.
SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots AS slot
  WHERE NOT active AND (slot_name LIKE 'koi\_%' AND slot_type = 'physical'
    OR :logical_slots AND to_jsonb(slot) @> '{"failover": true, "synced": false}') \gset
SELECT CASE WHEN pg_is_wal_replay_paused() THEN 'paused'
            WHEN current_setting('koi.streaming')::boolean THEN 'streaming' ELSE 'behind' END,
       greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()), pg_last_wal_replay_lsn();
