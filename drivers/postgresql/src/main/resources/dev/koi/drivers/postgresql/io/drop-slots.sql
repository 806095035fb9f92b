SELECT count(pg_terminate_backend(active_pid, 5000)) FROM pg_replication_slots
  WHERE slot_name = ANY (string_to_array(:'names', ',')) AND active \gset
SELECT 'Dropped the slot ' || slot_name || pg_drop_replication_slot(slot_name)::text FROM pg_replication_slots
  WHERE slot_name = ANY (string_to_array(:'names', ','));
