-- The databases whose default collation has another version on this machine.
SELECT string_agg('the database ' || quote_ident(datname), ', ' ORDER BY datname) FROM pg_database
 WHERE datallowconn AND NOT datistemplate AND datcollversion IS NOT NULL
   AND datcollversion IS DISTINCT FROM pg_database_collation_actual_version(oid);
