-- The known clients that this node's pg_hba.conf turns away. The caller adds the statement that uses them.
-- A host name cannot be resolved here, so such a rule is taken to admit, and never to reject.
WITH rules AS MATERIALIZED (
  SELECT true AS own, row_number() OVER () AS place, type, database, user_name, address, netmask, auth_method
    FROM pg_hba_file_rules WHERE type LIKE 'host%' AND error IS NULL
  UNION ALL SELECT false, * FROM koi_probe.rules),
-- A rule may reject a part of a network, so the known logins are also tried from its address.
clients AS (
  SELECT true AS known, role, database, address, ssl FROM koi_probe.clients
  UNION SELECT false, c.role, c.database, r.address::inet, c.ssl FROM koi_probe.clients c, rules r
    WHERE r.own AND r.auth_method = 'reject' AND r.netmask IS NOT NULL),
refusals AS (
  SELECT * FROM clients c, (VALUES (true), (false)) AS side (own) WHERE (own OR NOT known) AND coalesce((
    SELECT r.auth_method = 'reject' FROM rules r
    WHERE r.own = side.own AND r.type <> CASE WHEN c.ssl THEN 'hostnossl' ELSE 'hostssl' END
      AND EXISTS (SELECT FROM unnest(r.database) AS d WHERE CASE
        WHEN d = 'sameuser' THEN c.database = c.role
        WHEN d IN ('samerole', 'samegroup') THEN
          pg_has_role(to_regrole(quote_ident(c.role)), to_regrole(quote_ident(c.database)), 'MEMBER')
        WHEN d LIKE '/%' THEN c.database ~ substr(d, 2)
        ELSE d IN ('all', c.database) END)
      AND EXISTS (SELECT FROM unnest(r.user_name) AS u WHERE CASE
        WHEN u LIKE '+_%' THEN
          pg_has_role(to_regrole(quote_ident(c.role)), to_regrole(quote_ident(substr(u, 2))), 'MEMBER')
        WHEN u LIKE '/%' THEN c.role ~ substr(u, 2)
        ELSE u IN ('all', c.role) END)
      AND CASE
        WHEN r.address = 'all' THEN true
        WHEN r.address = 'samehost' THEN false
        WHEN r.address = 'samenet' THEN c.address <<= ANY (string_to_array(:'subnets', ' ')::inet[])
        WHEN r.netmask IS NULL THEN r.auth_method <> 'reject'
        WHEN family(r.address::inet) <> family(c.address) THEN false
        ELSE (c.address & r.netmask::inet) = (r.address::inet & r.netmask::inet) END
    ORDER BY r.place LIMIT 1), true)),
rejected AS (
  SELECT known, role, database, address, ssl FROM refusals WHERE own
  EXCEPT SELECT known, role, database, address, ssl FROM refusals WHERE NOT own)
