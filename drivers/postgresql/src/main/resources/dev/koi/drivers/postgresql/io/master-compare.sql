SELECT bool_or(encode(sha256(pg_read_binary_file('pg_wal/' || name, 0, :length, true)), 'hex') = :'digest')
  FROM pg_ls_waldir() WHERE substr(name, 9, 16) = :'number';
