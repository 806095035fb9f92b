-- What `status` asks every second. Each line of output is a name and a value.
-- Numbers are cast to text, because || is ambiguous in a database that has implicit casts for them.
SELECT pg_is_in_recovery() AS standby,
       current_setting('archive_mode') AS archive_mode,
       current_setting('default_transaction_read_only') AS read_only,
       count(*) AS clients,
       count(*) FILTER (WHERE state = 'active' AND pid <> pg_backend_pid()
         AND strpos(lower(query COLLATE "C"), 'database') > 0) > 0 AS may_be_awaited
  FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend' \gset

-- DROP DATABASE and its like lock the database, and then wait 5 s for its sessions to end.
-- Reading the locks is too costly to do every time.
\if :may_be_awaited
SELECT 'awaited'
  FROM pg_locks JOIN pg_database ON objid = oid WHERE classid = 'pg_database'::regclass
    AND datname = 'postgres' AND mode IN ('ShareLock', 'AccessExclusiveLock') LIMIT 1;
\endif

SELECT concat_ws(E'\n',
  'fsync ' || current_setting('fsync'),
  'loaded ' || extract(epoch FROM pg_conf_load_time())::text,
  'kept_segments ' || (pg_size_bytes(current_setting('wal_keep_size'))
    / pg_size_bytes(current_setting('wal_segment_size')))::text,
  'listen ' || current_setting('listen_addresses'),
  'actual_sync ' || current_setting('synchronous_standby_names'),
  'connections_left ' || (current_setting('max_connections')::int
    - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0)
    - :clients)::text,
  -- A restart point that outlasts the promotion still runs archive_cleanup_command.
  CASE WHEN :'archive_mode' = 'off' AND current_setting('archive_cleanup_command') = ''
    AND current_setting('recovery_end_command') = '' THEN 'local_writes' END,
  'archiver ' || CASE
    WHEN :'archive_mode' = 'off' OR :'archive_mode' = 'on' AND :'standby' THEN 'off'
    WHEN (SELECT last_failed_time > coalesce(last_archived_time, '-infinity') FROM pg_stat_get_archiver())
      THEN 'failing'
    ELSE 'on' END);

\if :standby
-- A receiver that runs gets an answer within wal_receiver_timeout, or ends.
SELECT 'state ' || CASE
         WHEN EXISTS (SELECT FROM pg_stat_wal_receiver, current_setting('wal_receiver_timeout') AS timeout
                      WHERE status = 'streaming' AND (timeout = '0'
                        OR last_msg_receipt_time > now() - timeout::interval))
           THEN CASE WHEN pg_is_wal_replay_paused() THEN 'paused' ELSE 'streaming' END
         ELSE 'idle' END
       || E'\nreplaying ' || CASE
         WHEN pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()
           AND EXISTS (SELECT FROM pg_stat_wal_receiver) THEN pg_last_wal_replay_lsn()::text
         ELSE '' END;
-- What only this server has. The master reports the settings of databases and roles.
SELECT :'read_only' OR current_setting('synchronous_commit') NOT IN ('on', 'remote_apply') AS unusual \gset
\if :unusual
SELECT concat_ws(E'\n',
  'async_commits ' || min(setting) FILTER (WHERE name = 'synchronous_commit'),
  'read_only ' || min('server') FILTER (WHERE name = 'default_transaction_read_only'))
  FROM pg_settings WHERE source NOT IN ('database', 'user', 'database user', 'global') AND (
    name = 'synchronous_commit' AND setting NOT IN ('on', 'remote_apply')
    OR name = 'default_transaction_read_only' AND setting = 'on');
\endif
\else
\echo state primary
-- A standby of koi's streams through the slot that has its name.
  SELECT 'standbys ' || count(*) FILTER (WHERE has_slot AND application_name LIKE 'koi\_%')::text
      || E'\nstranger ' || coalesce(min(coalesce(host(client_addr), 'this machine'))
        FILTER (WHERE sync_priority > 0 AND NOT has_slot), '')
    FROM (SELECT *, (pid, application_name) IN (
        SELECT active_pid, slot_name::text FROM pg_get_replication_slots() WHERE active) AS has_slot
      FROM pg_stat_replication WHERE state = 'streaming') AS senders;
  -- The settings of databases and roles are stored as they were typed.
SELECT 'async_commits ' || coalesce(min(split_part(setting, '=', 2) || ' for ' || target)
         FILTER (WHERE setting ~* '^synchronous_commit=(?!(on|true|yes|1|remote_apply)$)'),
         nullif(nullif(current_setting('synchronous_commit'), 'on'), 'remote_apply'), '')
       || E'\nread_only ' || coalesce(min(CASE WHEN setdatabase = 0 THEN 'server' ELSE database END)
         FILTER (WHERE setrole = 0 AND setting ~* '^default_transaction_read_only=(on|t|y|1)'), '')
  FROM pg_db_role_setting, unnest(setconfig) AS setting,
       translate(quote_ident((SELECT datname FROM pg_database WHERE oid = setdatabase)),
                 E'\r\n', '  ') AS database,
       coalesce('the role ' || translate(nullif(setrole, 0)::regrole::text, E'\r\n', '  '),
                'the database ' || database, 'all roles') AS target;
\if :read_only
SELECT 'read_only server' FROM pg_settings
  WHERE name = 'default_transaction_read_only' AND source NOT IN ('database', 'user', 'database user');
\endif
\endif
