-- A reload does nothing if any configuration file has an error.
SET koi.expected = :'sync_setting';
DO $$ BEGIN
  IF current_setting('synchronous_standby_names') <> current_setting('koi.expected') THEN
    RAISE 'PostgreSQL did not reload synchronous_standby_names';
  END IF;
END $$;
