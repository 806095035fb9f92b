-- The end of a WITH clause that has `rules` and `clients`. `rejected` has the clients that the own rules turn
-- away, without those that are not known and that the other rules turn away too.
-- A host name cannot be resolved here, so such a rule is taken to admit, and never to reject.
refusals AS (
  SELECT * FROM clients c, (VALUES (true), (false)) AS side (own) WHERE (own OR NOT known) AND coalesce((
    SELECT r.auth_method = 'reject' FROM rules r
    WHERE r.own = side.own AND r.type <> CASE WHEN c.ssl THEN 'hostnossl' ELSE 'hostssl' END
      -- It is not known here whether a client uses GSSAPI, and pg_has_role is true for any superuser.
      AND NOT (r.auth_method = 'reject' AND (r.type LIKE '%gssenc'
        OR ((r.database && '{samerole,samegroup}'
            OR EXISTS (SELECT FROM unnest(r.user_name) AS u WHERE u LIKE '+_%'))
          AND EXISTS (SELECT FROM pg_roles WHERE rolname = c.role AND rolsuper))))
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
        WHEN r.address = 'samehost' THEN
          host(c.address) IN (SELECT host(s) FROM unnest(string_to_array(:'subnets', ' ')::inet[]) AS s)
        WHEN r.address = 'samenet' THEN c.address <<= ANY (string_to_array(:'subnets', ' ')::inet[])
        WHEN r.netmask IS NULL THEN r.auth_method <> 'reject'
        WHEN family(r.address::inet) <> family(c.address) THEN false
        ELSE (c.address & r.netmask::inet) = (r.address::inet & r.netmask::inet) END
    ORDER BY r.place LIMIT 1), true)),
rejected AS (
  SELECT known, role, database, address, ssl FROM refusals WHERE own
  EXCEPT SELECT known, role, database, address, ssl FROM refusals WHERE NOT own)
