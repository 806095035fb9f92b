-- Two lines for each tablespace: its folder on the master, and on this node.
SELECT folder || E'\n' || coalesce((SELECT min(substr(pair, length(spcname) + 2))
    FROM unnest(string_to_array(:'pairs', ',')) AS pair WHERE starts_with(pair, spcname || '=')), folder)
  FROM pg_tablespace, pg_tablespace_location(oid) AS folder WHERE folder LIKE '/%';
