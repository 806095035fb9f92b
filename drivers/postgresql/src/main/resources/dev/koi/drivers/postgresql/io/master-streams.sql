-- A WAL sender holds the slot for a moment even if it then finds that the segment is gone.
SELECT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = :'slot' AND active AND wal_status <> 'lost')
  AND EXISTS (SELECT FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$'
              AND substr(name, 9) COLLATE "C" <= substr(pg_walfile_name(:'lsn'::pg_lsn + 1), 9));
