-- Names the oldest transaction of these processes, if it is older than so many seconds.
SELECT format('a long transaction of %I in the database %I is open (pid %s%s); '
              '`SELECT pg_terminate_backend(%3$s)` ends it',
              usename, datname, pid, ', ' || nullif(application_name, ''))
  FROM pg_stat_activity WHERE pid IN (:pids) AND xact_start < now() - :seconds * interval '1 second'
  ORDER BY xact_start LIMIT 1;
