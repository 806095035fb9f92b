SELECT string_agg(slot_name, ',') FROM pg_replication_slots WHERE slot_name LIKE 'koi\_%'
  AND slot_type = 'physical' AND NOT active AND slot_name <> ALL (string_to_array(:'names', ','));
