-- What keeps the applications from logging in. The first word of a row says which kind it is.
\ir locked-out.sql
-- A database is not read-only for a role that has a setting of its own.
WITH settings AS (
  SELECT setdatabase, setrole, setting ~* '=(on|t|y|1)' AS is_on
    FROM pg_db_role_setting, unnest(setconfig) AS setting
    WHERE setting LIKE 'default\_transaction\_read\_only=%'),
read_only AS (
  SELECT setdatabase AS oid FROM settings AS whole WHERE setrole = 0 AND is_on AND NOT EXISTS (
    SELECT FROM settings WHERE setdatabase IN (0, whole.setdatabase) AND NOT is_on AND setrole <> 0
      AND setrole::regrole::text NOT LIKE 'koi\_%'))
SELECT 'closed' FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'
  HAVING bool_and(NOT datallowconn OR datconnlimit = 0 OR oid IN (SELECT oid FROM read_only));
-- The other options may hold a password. A rule without a server finds one by DNS.
-- The default port depends on the scheme, which older versions do not show.
SELECT DISTINCT format('ldap %s %s', coalesce(port, '389,636'), servers)
  FROM pg_hba_file_rules,
    LATERAL (SELECT max(substring(option FROM '^ldapserver=(.+)')) AS servers,
        max(substring(option FROM '^ldapport=(\d{1,5})$')) AS port
      FROM unnest(options) AS option) AS named
  WHERE auth_method = 'ldap' AND servers IS NOT NULL;
