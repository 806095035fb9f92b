-- The libraries of this database's functions that are not installed. None is loaded.
SELECT name
  FROM (SELECT DISTINCT probin AS name FROM pg_proc WHERE oid >= 16384 AND probin ~ '^(\$libdir)?/') AS used,
       replace(name, '$libdir', (SELECT setting FROM pg_config WHERE pg_config.name = 'PKGLIBDIR')) AS file
  WHERE (name LIKE '/%' OR current_setting('dynamic_library_path') = '$libdir')
    AND (pg_stat_file(file, true)).size IS NULL AND (pg_stat_file(file || '.so', true)).size IS NULL;
