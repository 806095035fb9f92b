-- Recovery recognizes a time only by a later commit, so this adds one.
SET synchronous_commit = local;
SELECT pg_logical_emit_message(true, 'koi', '') \gset
SELECT pg_walfile_name(pg_switch_wal() - 1);
