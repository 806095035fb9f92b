-- On an empty server of the new version: prints the extensions that it lacks, and fails for a library.
SELECT name FROM string_to_table(:'extensions', E'\n') AS name
 WHERE name NOT IN (SELECT available.name FROM pg_available_extensions() AS available);
SELECT format('LOAD %L', name) FROM string_to_table(:'libraries', E'\n') AS name \gexec
