-- The server's pg_hba.conf in the words that PgBouncer knows, which skips any other line. What it cannot check
-- becomes a rejection. A file with an error is not the one in force, so it gives no rows.
WITH file AS MATERIALIZED (
  SELECT row_number() OVER () AS place, *, CASE
      WHEN array_to_string(options, ' ') LIKE '%clientcert%' THEN 'reject'
      WHEN auth_method = 'scram-sha-256' THEN auth_method
      WHEN auth_method IN ('md5', 'password', 'trust') THEN 'md5'
      ELSE 'reject' END AS method
    FROM pg_hba_file_rules),
databases AS (
  SELECT place, word AS name, NULL::oid AS members_of FROM file, unnest(database) word
    WHERE word IN ('all', 'sameuser')
  UNION SELECT place, '"' || replace(word, '"', '""') || '"', NULL FROM file, unnest(database) word
    WHERE word NOT IN ('all', 'sameuser', 'samerole', 'samegroup', 'replication')
  UNION SELECT place, CASE WHEN datname !~ '[[:cntrl:]]' THEN '"' || replace(datname, '"', '""') || '"'
                           WHEN method = 'reject' THEN 'all' END,
      CASE WHEN word NOT LIKE '/%' THEN to_regrole(quote_ident(datname)) END
    FROM file, unnest(database) word, pg_database
    WHERE CASE WHEN word LIKE '/%' THEN datname ~ substr(word, 2)
               ELSE word IN ('samerole', 'samegroup') AND to_regrole(quote_ident(datname)) IS NOT NULL END),
logins AS (
  SELECT place, d.name AS database, CASE WHEN 'all' = ANY (user_name) AND members_of IS NULL THEN 'all' ELSE (
      SELECT string_agg('"' || replace(role, '"', '""') || '"', ',' ORDER BY role) FROM (
        SELECT word FROM unnest(user_name) word WHERE word !~ '^[+/]'
        UNION SELECT rolname::text FROM pg_authid r, unnest(user_name) word WHERE rolcanlogin AND CASE
          WHEN word LIKE '+_%' THEN pg_has_role(r.oid, to_regrole(quote_ident(substr(word, 2))), 'MEMBER')
          WHEN word LIKE '/%' THEN rolname ~ substr(word, 2)
          ELSE word = 'all' END) AS named (role)
      WHERE role !~ '[[:cntrl:]]'
        AND (members_of IS NULL OR pg_has_role(to_regrole(quote_ident(role)), members_of, 'MEMBER')))
    END AS users
    FROM file JOIN databases d USING (place) WHERE d.name IS NOT NULL),
-- A pooler names the subnets of its own node, such as a bridge for containers. They count for its clients,
-- but not for its connections to the server.
subnets (own, of_server) AS (
  SELECT unnest(string_to_array(:subnets, ' ')::inet[]), true
  UNION SELECT unnest(string_to_array(current_setting('koi.pooler_subnets', true), ' ')::inet[]), false),
networks (place, base, mask, of_server) AS (
  SELECT place, address::inet, netmask::inet, true FROM file WHERE netmask IS NOT NULL
  UNION SELECT place, host(own)::inet, netmask(CASE address WHEN 'samenet' THEN own ELSE host(own)::inet END),
      of_server
    FROM file, subnets WHERE address = 'samenet' OR (address = 'samehost' AND of_server)
  -- A rule with a host name admits nobody, and rejects everybody.
  UNION SELECT place, anywhere, anywhere, true FROM file, unnest('{0.0.0.0, ::}'::inet[]) anywhere
    WHERE address = 'all'
      OR (netmask IS NULL AND address NOT IN ('samenet', 'samehost') AND method = 'reject')),
rules (place, rule, admits_caller) AS (
  SELECT place,
      concat_ws(' ', replace(type, 'nogssenc', ''), l.database, users, host(base & mask), host(mask), method),
      of_server AND method <> 'reject' AND NOT user_name <@ '{koi_pooler, koi_replication}' AND CASE
        WHEN family(base) = family(inet_client_addr()) THEN inet_client_addr() & mask = base & mask
        ELSE false END
    FROM file JOIN logins l USING (place) JOIN networks USING (place)
    WHERE type IN ('host', 'hostssl', 'hostnossl', 'hostnogssenc') AND users IS NOT NULL
  -- The server checks the right to connect only when a session begins, and the pooler reuses sessions.
  UNION SELECT 0, format('host "%s" "%s" %s %3$s reject', replace(d.datname, '"', '""'),
                         replace(usename, '"', '""'), anywhere), false
    FROM pg_stat_activity JOIN pg_database d ON d.oid = datid, unnest('{0.0.0.0, ::}'::text[]) anywhere
    WHERE client_addr IS NOT NULL AND (d.datname || usename) !~ '[[:cntrl:]]'
      AND NOT (datallowconn AND has_database_privilege(usesysid, datid, 'CONNECT')))
SELECT rule, bool_or(admits_caller) FROM rules WHERE NOT EXISTS (SELECT FROM file WHERE error IS NOT NULL)
  GROUP BY place, rule ORDER BY place, rule
