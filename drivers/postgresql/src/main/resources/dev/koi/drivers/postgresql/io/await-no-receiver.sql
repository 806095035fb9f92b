DO $$ BEGIN
  IF current_setting('primary_conninfo') <> '' THEN
    RAISE 'PostgreSQL did not reload its configuration';
  END IF;
  WHILE EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'walreceiver'
                OR backend_type = 'startup' AND wait_event = 'RecoveryWalStream') LOOP
    PERFORM pg_sleep(0.001);
    COMMIT;
  END LOOP;
END $$;
