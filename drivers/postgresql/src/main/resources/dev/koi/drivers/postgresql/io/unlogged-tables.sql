-- The largest unlogged tables of this database. Reading their files' sizes needs no lock.
SELECT string_agg(name, ', ' ORDER BY size DESC, name) || ' in ' || quote_ident(current_database())
  FROM (SELECT oid::regclass::text AS name, size FROM pg_class, pg_stat_file(pg_relation_filepath(oid), true)
    WHERE relpersistence = 'u' AND relkind = 'r' AND size > 0 ORDER BY size DESC, name LIMIT 3) AS largest;
