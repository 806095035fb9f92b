-- Undoes pooler-lookup.sql.
SELECT NOT pg_is_in_recovery() AND to_regrole('koi_pooler') IS NOT NULL AS present \gset
\if :present
SET synchronous_commit = local;
SET session_replication_role = replica;
DROP SCHEMA IF EXISTS koi_pooler CASCADE;
REVOKE ALL ON DATABASE postgres FROM koi_pooler;
DROP ROLE koi_pooler;
\endif
