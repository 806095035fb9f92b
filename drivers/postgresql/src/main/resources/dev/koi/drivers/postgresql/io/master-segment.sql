-- The size of a piece is a multiple of 3, so that only the last one is padded.
SELECT encode(pg_read_binary_file('pg_wal/' || :'name', start, least(786432, :length - start), false),
              'base64')
  FROM generate_series(0, :length - 1, 786432) AS start ORDER BY start;
