-- The known clients that this node's pg_hba.conf turns away. The caller adds the statement that uses them.
WITH rules AS MATERIALIZED (
  SELECT true AS own, row_number() OVER () AS place, type, database, user_name, address, netmask, auth_method
    FROM pg_hba_file_rules WHERE type LIKE 'host%' AND error IS NULL
  UNION ALL SELECT false, * FROM koi_probe.rules),
-- A rule may reject a part of a network, so the known logins are also tried from its address.
clients AS (
  SELECT true AS known, role, database, address, ssl FROM koi_probe.clients
  UNION SELECT false, c.role, c.database, r.address::inet, c.ssl FROM koi_probe.clients c, rules r
    WHERE r.own AND r.auth_method = 'reject' AND r.netmask IS NOT NULL),
\ir refusals.sql
