-- A subscriber stops at the first change of a table that it lacks, as it would the probe's.
SELECT coalesce(min(quote_ident(pubname)), '') AS publication FROM pg_publication WHERE puballtables \gset
