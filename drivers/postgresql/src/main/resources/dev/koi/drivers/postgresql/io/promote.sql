-- The slots come first, so that the checkpoint after the promotion keeps the WAL that standbys still need.
-- A lack of free slots must not hold up the promotion.
SELECT count(pg_create_physical_replication_slot(name, true))
  FROM (SELECT name FROM unnest(string_to_array(:'names', ',')) AS name
    WHERE name NOT IN (SELECT slot_name FROM pg_replication_slots)
    LIMIT current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots)
  ) AS missing \gset

-- They begin at the last restart point, which can be so far back that the checkpoint would give them up.
-- Half of the limit is left for standbys that lag, and half for new WAL. A slot that was lost or taken
-- meanwhile must not hold up the promotion.
SET koi.names = :'names';
DO $$ DECLARE
  kept bigint := pg_size_bytes(current_setting('max_slot_wal_keep_size')) / 2;
BEGIN
  PERFORM pg_replication_slot_advance(slot_name, pg_last_wal_replay_lsn() - kept::numeric)
    FROM pg_get_replication_slots()
    WHERE slot_name = ANY (string_to_array(current_setting('koi.names'), ','))
      AND kept > 0 AND NOT active AND pg_last_wal_replay_lsn() - restart_lsn > kept;
EXCEPTION WHEN object_in_use OR object_not_in_prerequisite_state THEN
  RAISE LOG 'koi did not advance the slots: %', SQLERRM;
END $$;

-- The loop commits to give up its snapshot, and ends the queries that hold up replay.
DO $$ BEGIN
  IF pg_is_in_recovery() THEN PERFORM pg_promote(false); END IF;
  WHILE pg_is_in_recovery() LOOP
    PERFORM pg_sleep(0.002);
    PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND EXISTS (
      SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
      AND (wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%'
        OR wait_event = 'BufferCleanup')); -- the name of BufferPin from version 19 on
    COMMIT;
  END LOOP;
END $$;

IDENTIFY_SYSTEM \gset
\echo :timeline
