-- Creates the role koi_pooler and its two functions. The role's comment is a digest of what is wanted and of
-- what the catalogs held afterwards, so nothing is written until one of them changes.
SET synchronous_commit = local;
SET lock_timeout = '2s';
SET session_replication_role = replica;
\ir verifier.sql
SELECT $$
  SELECT rolname::text, rolpassword FROM pg_authid r
    WHERE ($1 IS NULL OR rolname::text = $1) AND rolcanlogin AND rolpassword IS NOT NULL
      AND coalesce(rolvaliduntil > now(), true) AND rolname <> 'koi_pooler' AND rolname !~ '[[:cntrl:]]'
      AND NOT EXISTS (SELECT FROM pg_authid p
                        WHERE (p.rolsuper OR p.rolreplication) AND pg_has_role(r.oid, p.oid, 'MEMBER'))
  $$ AS logins, $$
  (SELECT r::text FROM pg_authid r WHERE rolname = 'koi_pooler'),
  (SELECT n::text FROM pg_namespace n WHERE nspname = 'koi_pooler'),
  (SELECT array_agg(p::text ORDER BY oid) FROM pg_proc p WHERE pronamespace = to_regnamespace('koi_pooler')),
  has_database_privilege(to_regrole('koi_pooler'), 'postgres', 'CONNECT')
  $$ AS catalogs, replace(:'rules', ':subnets', quote_literal(:'subnets')) AS rules \gset
SELECT format($$encode(sha256(convert_to(concat(%L, %s), 'UTF8')), 'hex')$$,
              concat(:'verifier_digest', :'logins', :'rules'), :'catalogs') AS digest \gset
SELECT :digest IS DISTINCT FROM shobj_description(to_regrole('koi_pooler'), 'pg_authid') AS changed \gset
\if :changed
BEGIN;
SELECT 'CREATE ROLE koi_pooler' WHERE to_regrole('koi_pooler') IS NULL \gexec
ALTER ROLE koi_pooler LOGIN NOSUPERUSER NOCREATEDB NOCREATEROLE NOREPLICATION NOBYPASSRLS
  CONNECTION LIMIT -1 VALID UNTIL 'infinity' PASSWORD :'verifier';
GRANT CONNECT ON DATABASE postgres TO koi_pooler;
-- The functions are replaced in place, because clients log in meanwhile.
SELECT 'DROP SCHEMA koi_pooler CASCADE' FROM pg_namespace n JOIN pg_authid o ON o.oid = nspowner
  WHERE nspname = 'koi_pooler' AND NOT rolsuper \gexec
CREATE SCHEMA IF NOT EXISTS koi_pooler;
CREATE OR REPLACE FUNCTION koi_pooler.logins(text) RETURNS TABLE (name text, password text)
  LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off AS :'logins';
CREATE OR REPLACE FUNCTION koi_pooler.rules() RETURNS TABLE (rule text, admits_caller boolean)
  LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off AS :'rules';
-- Default privileges may have given them to other roles.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA koi_pooler FROM PUBLIC;
SELECT format('REVOKE ALL ON FUNCTION %s FROM %s CASCADE', oid::regprocedure, grantee::regrole)
  FROM pg_proc, aclexplode(proacl)
  WHERE pronamespace = to_regnamespace('koi_pooler') AND grantee <> proowner \gexec
GRANT USAGE ON SCHEMA koi_pooler TO koi_pooler;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA koi_pooler TO koi_pooler;
SELECT format('COMMENT ON ROLE koi_pooler IS %L', :digest) \gexec
COMMIT;
\endif
