-- Commits wait again only when the checkpointer has reloaded its settings, which a checkpoint that began
-- after the repair proves. Its redo point is after all of the lapse.
-- The session of a CHECKPOINT outlives its client, so the lock keeps later checks from adding more of them.
SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE redo_lsn < :'repaired_at'
  AND pg_try_advisory_lock(7040873, 1) \gexec
SELECT redo_lsn >= :'repaired_at' AND :needed <= (SELECT count(*) FROM pg_stat_replication
  WHERE sync_state = 'quorum' AND flush_lsn >= redo_lsn) FROM pg_control_checkpoint();
