-- What the catalog says about the declared database and its owner. Each line is a name and a value.
SELECT 'listen ' || current_setting('listen_addresses');
SELECT 'user ' || CASE WHEN shobj_description(oid, 'pg_authid') = :'mark' THEN 'OF_KOI' ELSE 'FOREIGN' END
    || E'\nverifier ' || coalesce(rolpassword, '')
    || E'\nrestriction ' || CASE
      WHEN NOT rolcanlogin THEN 'the role has NOLOGIN'
      WHEN rolconnlimit = 0 THEN 'the role has a connection limit of 0'
      WHEN rolvaliduntil < now() THEN 'its password has expired'
      ELSE coalesce((
        SELECT CASE
          WHEN NOT datallowconn OR datconnlimit IN (0, -2) THEN 'the database accepts no connections'
          WHEN NOT has_database_privilege(r.oid, d.oid, 'CONNECT') THEN 'the role lacks the right CONNECT' END
        FROM pg_database d WHERE datname = :'database'), '') END
  FROM pg_authid r WHERE rolname = :'owner';
SELECT 'database ' || EXISTS (
    SELECT FROM pg_authid r WHERE rolname = :'owner' AND has_database_privilege(r.oid, d.oid, 'CREATE'))
  FROM pg_database d WHERE datname = :'database';
SELECT 'recorded' FROM pg_db_role_setting
  WHERE setdatabase = 0 AND setrole = to_regrole(:'role') AND 'koi.database=' || :'database' = ANY (setconfig);
-- Whether a rule admits the owner from somewhere, before one turns it away from everywhere.
SELECT 'admitted ' || (auth_method <> 'reject') FROM pg_hba_file_rules
  WHERE type LIKE 'host%' AND error IS NULL
    AND (database && ARRAY['all', :'database'] OR 'sameuser' = ANY (database) AND :'database' = :'owner')
    AND user_name && ARRAY['all', :'owner']
    AND CASE WHEN auth_method = 'reject'
      THEN type = 'host' AND (address = 'all' OR netmask = '0.0.0.0')
      ELSE address NOT IN ('127.0.0.1', '::1', 'localhost', 'samehost') END
  LIMIT 1;
