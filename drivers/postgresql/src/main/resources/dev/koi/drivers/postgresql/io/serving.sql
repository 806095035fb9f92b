-- How this server serves clients. Each line of output is `serving`, a name and a value.
SELECT 'serving ' || name || ' ' || current_setting(name)
  FROM unnest('{hba_file, ident_file, ssl_cert_file}'::text[]) AS name
  WHERE name <> 'ssl_cert_file' OR current_setting('ssl')::boolean;

SELECT 'serving rule ' || concat_ws(E'\t', type,
    regexp_replace(array_to_string(database, ','), '[[:cntrl:]]', ' ', 'g'),
    regexp_replace(array_to_string(user_name, ','), '[[:cntrl:]]', ' ', 'g'),
    address || coalesce('/' || (SELECT min(bits)::text FROM generate_series(0, 128) AS bits WHERE CASE
      WHEN bits <= masklen(netmask::inet)
        THEN host(netmask(set_masklen(netmask::inet, bits))) = host(netmask::inet) END), ''),
    auth_method || CASE WHEN array_to_string(options, ' ') LIKE '%clientcert%' THEN '+cert' ELSE '' END)
  FROM pg_hba_file_rules WHERE type IN ('host', 'hostssl', 'hostnossl', 'hostnogssenc') AND error IS NULL;

-- The running server keeps its former rules then, but none starts with such a line.
SELECT 'serving unparsed ' || line_number::text FROM pg_hba_file_rules WHERE type IS NULL LIMIT 1;

-- The settings that koi has not written, without those that are about the machine or may hold a secret.
WITH files AS (
  SELECT DISTINCT ON (1, 2) sourcefile LIKE '%/postgresql.auto.conf' AS altered, lower(name) AS name,
      setting, sourcefile
    FROM pg_file_settings WHERE sourcefile !~ '\.koi/[^/]*$|/zz-koi\.conf$' ORDER BY 1, 2, seqno DESC)
SELECT concat_ws(' ', 'serving', CASE WHEN altered THEN 'altered' ELSE 'setting' END, f.name,
    CASE WHEN f.name = 'shared_buffers' AND NOT altered THEN s.setting ELSE f.setting END)
  FROM files f JOIN pg_settings s ON lower(s.name) = f.name
  WHERE f.setting !~ '[[:cntrl:]`]' AND CASE
    WHEN f.name LIKE 'ssl%' THEN current_setting('ssl_passphrase_command') = ''
    WHEN f.name = 'shared_buffers' THEN s.sourcefile = f.sourcefile
    WHEN f.name ~ '_(file|directory|command|library|conninfo)$'
      OR f.name ~ '^(primary|recovery|archive)_|standby_(names|slots)$'
      OR f.name IN ('port', 'listen_addresses', 'hot_standby', 'wal_log_hints', 'full_page_writes',
                    'restart_after_crash', 'cluster_name') THEN false
    ELSE altered OR f.name !~ '_libraries$' AND (context <> 'postmaster' OR f.name IN (
      'max_connections', 'max_worker_processes', 'max_wal_senders', 'max_prepared_transactions',
      'max_locks_per_transaction', 'max_replication_slots', 'wal_level', 'unix_socket_directories')) END
  ORDER BY altered, f.name;
