-- The connected clients whom the rules in the variable `planned` would turn away, and the present ones admit.
-- Without that variable, those whom the present rules turn away.
WITH rules AS MATERIALIZED (
  SELECT :'planned' = '' AS own, row_number() OVER () AS place, type, database, user_name, address, netmask,
      auth_method
    FROM pg_hba_file_rules WHERE type LIKE 'host%' AND error IS NULL
  UNION ALL
  SELECT true, place, word[1], string_to_array(word[2], ','), string_to_array(word[3], ','),
      CASE WHEN word[4] LIKE '%/%' THEN host(word[4]::inet) ELSE word[4] END,
      CASE WHEN word[4] LIKE '%/%' THEN host(netmask(word[4]::inet)) ELSE nullif(word[5], '-') END, word[6]
    FROM unnest(string_to_array(:'planned', E'\n')) WITH ORDINALITY AS lines (line, place),
      string_to_array(line, ' ') AS word),
clients AS (
  SELECT DISTINCT :'planned' = '' AS known, usename::text AS role, datname::text AS database,
      client_addr AS address, ssl
    FROM pg_stat_activity JOIN pg_stat_ssl USING (pid)
    WHERE backend_type = 'client backend' AND client_addr IS NOT NULL AND datname IS NOT NULL
      AND usename NOT LIKE 'koi\_%'),
\ir refusals.sql
SELECT format('rejected %I to the database %I from %s%s', role, database, host(address),
    CASE WHEN ssl THEN '' ELSE ' without TLS' END)
  FROM rejected ORDER BY role, database, address;
