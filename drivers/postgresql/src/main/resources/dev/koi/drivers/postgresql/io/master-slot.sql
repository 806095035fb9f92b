DO $$ BEGIN IF pg_is_in_recovery() THEN RAISE 'the server is not a primary'; END IF; END $$;
-- Versions 16 and 17 stream through a slot that they have given up, but keep no WAL for it. While it is in
-- use, they call it unreserved although it is within the limit.
SELECT count(pg_terminate_backend(active_pid, 5000)) FROM pg_replication_slots
  WHERE slot_name = :'slot' AND active
    AND (:evict OR wal_status = 'lost' OR wal_status = 'unreserved' AND coalesce(safe_wal_size, 1) > 0) \gset
SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots
  WHERE slot_name = :'slot' AND NOT active AND (restart_lsn IS NULL OR wal_status = 'lost') \gset
SELECT count(pg_create_physical_replication_slot(:'slot', true))
  WHERE :'slot' NOT IN (SELECT slot_name FROM pg_replication_slots) \gset
