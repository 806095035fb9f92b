-- The master's position, its poolers, and after a slash those that it cannot reach.
SELECT pg_current_wal_flush_lsn() - '0/0', poolers, '/',
    encode(pg_read_binary_file('koi_unreached', 0, 65536, true), 'escape')
  FROM concat_ws(' ', current_setting('koi.poolers', true), current_setting('koi.pooler_nodes', true))
    AS poolers;
