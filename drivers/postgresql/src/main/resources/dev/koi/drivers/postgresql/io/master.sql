IDENTIFY_SYSTEM \gset
SELECT :'systemid', :timeline, :'xlogpos', pg_size_bytes(current_setting('wal_segment_size')),
       current_setting('max_slot_wal_keep_size');
SELECT string_agg(name, ' ') FROM pg_ls_waldir() WHERE name ~ '^[0-9A-F]{24}$';
SELECT encode(pg_read_binary_file('pg_wal/' || lpad(upper(to_hex(:timeline)), 8, '0') || '.history'), 'hex');
