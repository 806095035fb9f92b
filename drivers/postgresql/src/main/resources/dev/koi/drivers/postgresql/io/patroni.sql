-- Patroni keeps a session open, also while it is paused.
SELECT 'patroni' FROM pg_stat_activity
  WHERE backend_type = 'client backend' AND application_name IN ('Patroni', 'Patroni heartbeat') LIMIT 1;
