-- What an upgrade must know of the whole server. Each line of output is a name and a value.
SELECT 'tablespace ' || spcname FROM pg_tablespace WHERE oid >= 16384;
SELECT 'slot ' || slot_name FROM pg_replication_slots WHERE slot_type = 'logical';
SELECT 'physical ' || slot_name FROM pg_replication_slots
 WHERE slot_type = 'physical' AND NOT temporary AND NOT starts_with(slot_name, 'koi_');
SELECT 'unarchived ' || last_failed_wal FROM pg_stat_archiver
 WHERE last_failed_wal IN (SELECT left(name, -6) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready');
SELECT 'subscription ' || subname FROM pg_subscription;
SELECT 'prepared ' || gid FROM pg_prepared_xacts;
-- A limit of -2 marks a database whose DROP was interrupted.
SELECT CASE WHEN datallowconn AND datconnlimit <> -2 THEN 'database ' ELSE 'closed ' END || datname
  FROM pg_database WHERE datname <> 'template0';
SELECT 'collation ' || datname FROM pg_database
 WHERE datallowconn AND datcollversion <> pg_database_collation_actual_version(oid);
SELECT 'megabytes ' || (pg_tablespace_size('pg_default') >> 20);
