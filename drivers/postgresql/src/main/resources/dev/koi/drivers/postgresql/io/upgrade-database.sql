-- What an upgrade must know of this database. Each line of output is a name and a value.
SELECT DISTINCT 'library ' || probin FROM pg_proc WHERE oid >= 16384 AND probin IS NOT NULL;
SELECT 'extension ' || extname FROM pg_extension;
SELECT 'objects ' || count(*) FROM pg_largeobject_metadata;
