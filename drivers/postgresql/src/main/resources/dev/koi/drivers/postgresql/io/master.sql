DO $$ BEGIN IF pg_is_in_recovery() THEN RAISE 'the server is not a primary'; END IF; END $$;
SELECT count(pg_terminate_backend(active_pid, 5000)) FROM pg_replication_slots
  WHERE slot_name = :'slot' AND active \gset
SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots
  WHERE slot_name = :'slot' AND (restart_lsn IS NULL OR wal_status = 'lost') \gset
SELECT count(pg_create_physical_replication_slot(:'slot', true))
  WHERE :'slot' NOT IN (SELECT slot_name FROM pg_replication_slots) \gset
IDENTIFY_SYSTEM \gset
SELECT :'systemid', :timeline, :'xlogpos', pg_size_bytes(current_setting('wal_segment_size')),
       current_setting('max_slot_wal_keep_size');
SELECT string_agg(name, ' ') FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$';
SELECT encode(pg_read_binary_file('pg_wal/' || lpad(upper(to_hex(:timeline)), 8, '0') || '.history'), 'hex');
