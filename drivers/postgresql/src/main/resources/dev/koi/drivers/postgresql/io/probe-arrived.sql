-- Whether this standby has replayed the setup of the probe.
SELECT to_regclass('koi_probe.writes') IS NOT NULL AS made \gset
\if :made
SELECT :'series' = '' OR EXISTS (SELECT FROM koi_probe.writes WHERE series = :'series');
\endif
