-- Prepares the session to set a password by its SCRAM verifier. Nobody can log in with a verifier, but it
-- confirms the guess of a weak password, so the server's own logs and statistics do not get it.
SET log_statement = none;
SET log_min_error_statement = panic;
SET log_min_duration_statement = -1;
SET log_min_duration_sample = -1;
SET log_transaction_sample_rate = 0;
SET log_replication_commands = off;
SET track_activities = off;
SET pg_stat_statements.track = none;
-- By default, the extension credcheck accepts only clear passwords.
SELECT count(set_config(name, 'on', false)) FROM pg_settings
  WHERE name = 'credcheck.encrypted_password_allowed' \gset
\getenv verifier KOI_VERIFIER
