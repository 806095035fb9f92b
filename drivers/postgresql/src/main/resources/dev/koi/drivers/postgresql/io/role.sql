-- Restores the replication role and what it may use, on a primary. Rights on functions belong to the
-- database postgres, and are lost with it. Each line of output is a name and a value.
SET synchronous_commit = local;
SET lock_timeout = '2s';
-- The administrator's event triggers may forbid changes.
SET session_replication_role = replica;
SELECT NOT EXISTS (SELECT FROM pg_roles WHERE rolname = :'role') AS no_role,
       NOT EXISTS (SELECT FROM pg_language WHERE lanname = 'plpgsql') AS no_language \gset
\if :no_language
CREATE EXTENSION plpgsql;
\echo restored the language plpgsql in the database postgres
\endif
\if :no_role
CREATE ROLE :"role" LOGIN REPLICATION;
\echo restored the role :role
\endif

SELECT NOT (rolcanlogin AND rolreplication AND rolinherit) OR rolconnlimit <> -1
         OR coalesce(rolvaliduntil, 'infinity') <> 'infinity' AS restricted,
       encode(sha256(convert_to(rolpassword, 'UTF8')), 'hex') IS DISTINCT FROM :'digest' AS other_password
  FROM pg_authid WHERE rolname = :'role' \gset
\if :restricted
ALTER ROLE :"role" LOGIN REPLICATION INHERIT CONNECTION LIMIT -1 VALID UNTIL 'infinity';
\echo restored the attributes of :role
\endif

-- Everybody has most of these rights until an administrator revokes them from PUBLIC.
SELECT count(*) > 0 AS revoked, string_agg(format('GRANT %s TO %I %s', what, :'role', how), ';') AS grants
  FROM (
  SELECT rolname::text,
      CASE WHEN current_setting('server_version_num')::int >= 160000 THEN 'WITH INHERIT TRUE' END
    FROM pg_authid WHERE rolname IN ('pg_checkpoint', 'pg_use_reserved_connections')
      AND NOT pg_has_role(:'role', oid, 'USAGE')
  UNION ALL SELECT 'CONNECT ON DATABASE postgres', ''
    WHERE NOT has_database_privilege(:'role', 'postgres', 'CONNECT')
  UNION ALL SELECT 'USAGE ON LANGUAGE plpgsql', ''
    WHERE NOT has_language_privilege(:'role', 'plpgsql', 'USAGE')
  UNION ALL SELECT 'USAGE ON SCHEMA pg_catalog', ''
    WHERE NOT has_schema_privilege(:'role', 'pg_catalog', 'USAGE')
  UNION ALL SELECT 'SELECT ON ' || name, ''
    FROM unnest('{pg_replication_slots, pg_tablespace, pg_publication}'::text[]) AS name
    WHERE NOT has_table_privilege(:'role', name, 'SELECT')
  UNION ALL SELECT 'EXECUTE ON FUNCTION ' || name, '' FROM unnest(ARRAY[
      'pg_ls_waldir()', 'pg_ls_dir(text, boolean, boolean)', 'pg_stat_file(text, boolean)',
      'pg_read_binary_file(text)', 'pg_read_binary_file(text, bigint, bigint, boolean)',
      'pg_create_physical_replication_slot(name, boolean, boolean)', 'pg_drop_replication_slot(name)',
      'pg_get_replication_slots()', 'pg_terminate_backend(integer, bigint)', 'pg_control_checkpoint()',
      'pg_is_in_recovery()', 'pg_current_wal_insert_lsn()', 'pg_walfile_name(pg_lsn)',
      'pg_tablespace_location(oid)', 'pg_tablespace_size(name)', 'current_setting(text)',
      'set_config(text, text, boolean)']) AS name
    WHERE NOT has_function_privilege(:'role', name, 'EXECUTE')) AS missing (what, how) \gset
\if :revoked
SELECT :'grants' \gexec
SELECT 'restored the rights of ' || :'role' WHERE NOT :'no_role';
\endif

\if :other_password
\ir verifier.sql
BEGIN;
ALTER ROLE :"role" PASSWORD :'verifier';
SELECT 'digest ' || encode(sha256(convert_to(rolpassword, 'UTF8')), 'hex')
  FROM pg_authid WHERE rolname = :'role';
COMMIT;
SELECT 'restored the password of ' || :'role' WHERE :'digest' <> '' AND NOT :'no_role';
\endif
