-- The logical slots that a failover would lose: from this master, or to this standby.
SELECT coalesce(string_agg(slot_name, ', ' ORDER BY slot_name), '') AS unsafe_slots FROM pg_replication_slots slot
  WHERE slot_type = 'logical' AND wal_status IS DISTINCT FROM 'lost' AND CASE WHEN pg_is_in_recovery()
    THEN temporary AND to_jsonb(slot) ->> 'synced' = 'true'
    ELSE NOT temporary AND slot_name !~ '^pg_\d+_sync_'
      AND NOT (:logical_slots AND to_jsonb(slot) ->> 'failover' = 'true') END \gset
