-- Keeps the statements of this session, which contain a password, out of logs and statistics.
SET log_statement = none;
SET log_min_error_statement = panic;
SET log_min_duration_statement = -1;
SET log_min_duration_sample = -1;
SET log_transaction_sample_rate = 0;
SET log_replication_commands = off;
SET track_activities = off;
SET pg_stat_statements.track = none;
SET password_encryption = 'scram-sha-256';
