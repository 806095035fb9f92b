-- Each WAL sender releases commits by its own copy of the setting.
SET koi.names = :'names';
DO $$ BEGIN
  WHILE EXISTS (SELECT FROM pg_stat_replication WHERE sync_priority > 0
                AND application_name <> ALL (string_to_array(current_setting('koi.names'), ','))) LOOP
    PERFORM pg_sleep(0.002);
    COMMIT;
  END LOOP;
END $$;
-- A sender releases commits only when its standby reports. One that has them already reports at new WAL.
SET synchronous_commit = local;
SELECT count(pg_logical_emit_message(true, 'koi', ''))
FROM (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' LIMIT 1) AS waiting \gset
-- Commits do not wait at all until the checkpointer has noticed that there are synchronous standbys again.
-- It reloads its settings before it begins a checkpoint.
\if :checkpoint
CHECKPOINT;
\endif
