-- What keeps the applications from logging in. The first word of a row says which kind it is.
\ir locked-out.sql
SELECT 'closed' FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'
  HAVING bool_and(NOT datallowconn OR datconnlimit = 0);
-- The other options may hold a password. A rule without a server finds one by DNS.
-- The default port depends on the scheme, which older versions do not show.
SELECT DISTINCT format('ldap %s %s', coalesce(port, '389,636'), servers)
  FROM pg_hba_file_rules,
    LATERAL (SELECT max(substring(option FROM '^ldapserver=(.+)')) AS servers,
        max(substring(option FROM '^ldapport=(\d{1,5})$')) AS port
      FROM unnest(options) AS option) AS named
  WHERE auth_method = 'ldap' AND servers IS NOT NULL;
