"""The scenarios of PostgreSQL's statement table. Statements run in the database postgres, as koi's do."""

from harness.statement_table import BOTH, MASTER, STANDBY, Rejected, Scenario


def shell(script):
    return lambda case, node: case.shell(node, script)


def on_master(*steps):
    return lambda case, node: case.run_steps(steps if node == case.master else (), node)


def since_17(*steps):
    return lambda case, node: case.run_steps(steps if int(case.site.version) >= 17 else (), node)


def koi(command):
    return lambda case, node: case.koi(*command.format(node=node).split())


def hurry(case, _):
    case.make_checks_due()


def local(*steps, **expected):
    """Steps with an outcome of their own, so that several share one failover."""
    return lambda case, node: case.administer(Scenario("", "", [*steps, hurry], **expected), node)


def replicated(*steps, **expected):
    """The same for statements that a standby refuses."""

    def run(case, node):
        case.run_steps([local(*steps, **expected)] if node == case.master else steps[:1], node)

    return run


def answers(query, answer):
    return lambda case, node: case.eventually(
        lambda: case.execute(node, query) == answer, f"{query}: {answer}"
    )


def stopped(script):
    """Runs a program on the data directory of a node that koi has stopped."""

    def run(case, node):
        case.koi("stop", node, "--yes")
        case.eventually(lambda: not (case.site.data(node) / "postmaster.pid").exists(), "the server stops")
        case.shell(node, script)
        case.site[node].koi("start", node)  # The scenario says whether the node then works.

    return run


def move(case, _):
    case.move_to(case.standby)


def promote_by_hand(case, node):
    """koi demotes the server within a second or two. By then it may have archived its new timeline."""

    def histories():
        return set(case.site.folder.glob("repository/archive/main/*/*.history"))

    earlier = histories()
    case.execute(node, "SELECT pg_promote(false)")
    case.eventually(lambda: case.site.acknowledging(case.master) == 0, "it no longer follows")
    case.eventually(lambda: case.site.acknowledging(case.master) == 1, "it follows again")
    if histories() != earlier:
        case.follow_advice("POSTGRESQL_FOREIGN_TIMELINE", None, node)
    case.await_well()


RELOAD = "SELECT pg_reload_conf()"
RESET = ["ALTER SYSTEM RESET ALL", RELOAD]
PROBE_WRITES = answers("SELECT count(*) > 0 FROM koi_probe.writes WHERE number = 1", "t")
ARCHIVED = answers("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'", "0")
FORBID = "CREATE FUNCTION forbid() RETURNS {} LANGUAGE plpgsql AS $$BEGIN RAISE 'forbidden'; END$$"
ODD_DEFAULTS = (
    "search_path = nowhere",
    "quote_all_identifiers = on",
    "DateStyle = German",
    "IntervalStyle = iso_8601",
    "TimeZone = 'Asia/Kathmandu'",
    "bytea_output = escape",
    "standard_conforming_strings = off",
    "default_transaction_isolation = 'repeatable read'",
    "password_encryption = md5",
)

SCENARIOS = [
    Scenario(
        "maintenance",
        """ANALYZE, CHECKPOINT, CLUSTER, REINDEX, VACUUM, LOCK, INSERT, UPDATE, DELETE, MERGE, TRUNCATE, COPY,
        CREATE CAST, DROP CAST, CREATE COLLATION, PREPARE TRANSACTION, COMMIT PREPARED, ROLLBACK PREPARED,
        pg_switch_wal, pg_create_restore_point, pg_backup_start, pg_backup_stop, pg_logical_emit_message,
        pg_log_standby_snapshot, pg_stat_reset, pg_stat_reset_shared, pg_terminate_backend, pg_cancel_backend,
        clusterdb, reindexdb, vacuumdb, pg_amcheck, pg_basebackup, pg_receivewal""",
        [
            "VACUUM FULL pg_authid, pg_database, pg_class, koi_probe.writes",
            "ANALYZE koi_probe.writes; CLUSTER koi_probe.writes USING writes_pkey",
            "REINDEX SCHEMA CONCURRENTLY koi_probe",
            "LOCK koi_probe.writes; UPDATE koi_probe.writes SET token = ''; DELETE FROM koi_probe.rules",
            "INSERT INTO koi_probe.writes VALUES ('x', 1, ''); COPY koi_probe.writes FROM '/dev/null'",
            "MERGE INTO koi_probe.writes USING (SELECT 1) AS one ON true WHEN MATCHED THEN DELETE",
            "TRUNCATE koi_probe.writes, koi_probe.clients",
            "CREATE CAST (integer AS text) WITH INOUT AS IMPLICIT",
            "CREATE CAST (bigint AS text) WITH INOUT AS IMPLICIT",
            "CREATE COLLATION plain (locale = 'C')",
            "BEGIN; CREATE TABLE kept (); PREPARE TRANSACTION 'kept'",
            "BEGIN; CREATE TABLE undone (); PREPARE TRANSACTION 'undone'",
            "CHECKPOINT; SELECT pg_backup_start('by hand', true); SELECT pg_backup_stop(false)",
            "SELECT pg_create_restore_point('p'), pg_logical_emit_message(false, 'koi', ''), pg_switch_wal()",
            since_17("SELECT pg_log_standby_snapshot()"),
            "SELECT pg_stat_reset(), pg_stat_reset_shared('archiver')",
            on_master(
                shell("clusterdb; reindexdb -S koi_probe; vacuumdb -F app"),
                shell("pg_amcheck --install-missing -s public app"),
            ),
            shell("pg_basebackup -c fast -X none -t blackhole; timeout 2 pg_receivewal -D . || [ $? = 124 ]"),
            "SELECT pg_cancel_backend(pid), pg_terminate_backend(pid) FROM pg_stat_activity"
            " WHERE application_name LIKE 'koi%' OR backend_type = 'walreceiver'",
        ],
        on=[BOTH],
        before=[PROBE_WRITES],
        after=[
            "COMMIT PREPARED 'kept'",
            "ROLLBACK PREPARED 'undone'",
            "DROP TABLE kept; DROP CAST (integer AS text); DROP CAST (bigint AS text)",
        ],
    ),
    Scenario(
        "roles_and_rights",
        """CREATE ROLE, ALTER ROLE, DROP ROLE, CREATE USER, ALTER USER, DROP USER, CREATE GROUP, ALTER GROUP,
        DROP GROUP, GRANT, REVOKE, DROP OWNED, REASSIGN OWNED, ALTER DEFAULT PRIVILEGES, ALTER DATABASE""",
        [
            *(f"ALTER DATABASE postgres SET {setting}" for setting in ODD_DEFAULTS),
            replicated("ALTER USER koi_replication PASSWORD 'other'", repaired="the password of"),
            replicated(
                "ALTER ROLE koi_replication NOLOGIN NOREPLICATION NOINHERIT CONNECTION LIMIT 0",
                repaired="the attributes of",
            ),
            replicated(
                "REASSIGN OWNED BY koi_replication TO postgres; DROP OWNED BY koi_replication;"
                "DROP ROLE koi_replication",
                repaired="the role koi_replication",
            ),
            replicated(
                "ALTER DATABASE postgres CONNECTION LIMIT 0",
                reported="POSTGRESQL_MASTER_REFUSES_STANDBY",
                advice=["ALTER DATABASE postgres CONNECTION LIMIT -1", hurry],
            ),
            replicated(
                "CREATE GROUP staff; CREATE USER clerk; CREATE ROLE audit; GRANT staff TO koi_replication;"
                "ALTER GROUP staff ADD USER clerk; DROP GROUP staff; DROP USER clerk;"
                "REVOKE pg_checkpoint FROM koi_replication;"
                "ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM koi_replication;"
                "REVOKE ALL ON DATABASE postgres FROM PUBLIC; REVOKE ALL ON LANGUAGE plpgsql FROM PUBLIC;"
                "REVOKE ALL ON ALL TABLES IN SCHEMA pg_catalog FROM PUBLIC;"
                "REVOKE ALL ON FUNCTION pg_terminate_backend, pg_ls_waldir FROM PUBLIC, koi_replication",
                repaired="the rights of",
            ),
        ],
        on=[BOTH],
        wait=0,
        after=["ALTER DATABASE postgres RESET ALL"],
    ),
    Scenario(
        "objects",
        """CREATE SCHEMA, ALTER SCHEMA, DROP SCHEMA, CREATE TABLE, ALTER TABLE, DROP TABLE, CREATE INDEX,
        ALTER INDEX, CREATE POLICY, CREATE RULE, CREATE TRIGGER, CREATE VIEW, CREATE FUNCTION, DROP FUNCTION,
        CREATE EVENT TRIGGER, ALTER EVENT TRIGGER, DROP EVENT TRIGGER, CREATE EXTENSION, DROP EXTENSION,
        CREATE TEXT SEARCH DICTIONARY, DROP TEXT SEARCH DICTIONARY""",
        [
            replicated(
                "ALTER SCHEMA koi_probe RENAME TO former; CREATE SCHEMA koi_probe;"
                "CREATE TABLE koi_probe.writes (); DROP TABLE former.writes",
                repaired="tables in the schema koi_probe",
            ),
            replicated(
                FORBID.format("trigger") + "; ALTER INDEX koi_probe.writes_pkey RENAME TO other;"
                "CREATE TRIGGER t BEFORE INSERT ON koi_probe.writes EXECUTE FUNCTION forbid();"
                "CREATE RULE r AS ON INSERT TO koi_probe.rules DO INSTEAD NOTHING;"
                "CREATE UNIQUE INDEX ON koi_probe.clients (role, database, address);"
                "CREATE POLICY p ON koi_probe.writes USING (false)",
                repaired="tables in the schema koi_probe",
            ),
            replicated(
                "ALTER TABLE koi_probe.writes SET UNLOGGED; CREATE VIEW v AS TABLE koi_probe.writes",
                reported="POSTGRESQL_PROBE_DAMAGED",
            ),
            replicated("DROP EXTENSION plpgsql CASCADE", repaired="the language plpgsql"),
            replicated(
                "CREATE EXTENSION citext; CREATE TEXT SEARCH DICTIONARY words (template = simple);"
                # All nodes share this machine's files, so the catalog is made to name one that is missing.
                "UPDATE pg_ts_dict SET dictinitoption = 'stopwords = absent' WHERE dictname = 'words'",
                reported="POSTGRESQL_MACHINE_INCOMPLETE",
                advice=["DROP TEXT SEARCH DICTIONARY words", hurry],
            ),
            replicated(
                FORBID.format("event_trigger") + "; DROP SCHEMA koi_probe CASCADE;"
                "CREATE EVENT TRIGGER frozen ON ddl_command_start EXECUTE FUNCTION forbid();"
                "ALTER EVENT TRIGGER frozen ENABLE",
                repaired="tables in the schema koi_probe",
            ),
        ],
        on=[BOTH],
        before=[PROBE_WRITES],
        wait=0,
        after=[PROBE_WRITES, "DROP EVENT TRIGGER frozen; DROP FUNCTION forbid"],
    ),
    Scenario(
        "databases_and_dumps",
        "CREATE DATABASE, ALTER DATABASE, DROP DATABASE, createdb, dropdb, pg_dump, pg_dumpall, pg_restore",
        [
            shell("pg_dumpall --clean --if-exists --exclude-database=app -f all.sql; pg_dump -Fc -f one"),
            "CREATE DATABASE twin TEMPLATE postgres",
            "DROP DATABASE twin",
            on_master(
                local(
                    shell("psql -c 'ALTER DATABASE postgres RENAME TO former' template1"),
                    reported="POSTGRESQL_LOGIN_REFUSED",
                    advice=[shell("createdb postgres; dropdb --force former"), hurry],
                ),
                shell("pg_restore --clean --if-exists -d postgres one"),
                # The writer's database is no part of this dump.
                shell("grep -v '^DROP DATABASE IF EXISTS app' all.sql | psql -q"),
                answers("SELECT count(*) FROM payments", "100"),
                local(shell("dropdb postgres; createdb postgres"), repaired="the rights of"),
                PROBE_WRITES,
            ),
        ],
        on=[BOTH],
        before=["CREATE TABLE payments AS SELECT generate_series(1, 100)"],
    ),
    Scenario(
        "settings",
        "ALTER SYSTEM, pg_reload_conf",
        [
            local(
                "ALTER SYSTEM SET synchronous_standby_names = ''",
                "ALTER SYSTEM SET primary_conninfo = ''",
                RELOAD,
                repaired="which ALTER SYSTEM had changed",
            ),
            local(
                "ALTER SYSTEM SET synchronous_commit = off",
                RELOAD,
                reported="POSTGRESQL_ASYNC_COMMITS",
                advice=RESET,
            ),
            local(
                "ALTER SYSTEM SET shared_preload_libraries = misspelled",
                reported="POSTGRESQL_CONFIGURATION_INVALID",
                advice=[*RESET, hurry],
            ),
            on_master(
                "ALTER SYSTEM SET archive_command = 'true'",
                RELOAD,
                "CREATE TABLE unarchived (); SELECT pg_switch_wal()",
                ARCHIVED,
                local(*RESET, repaired="the WAL that the archive lacked"),
            ),
            "ALTER SYSTEM SET hot_standby = off",
            "ALTER SYSTEM SET port = 1",
            "ALTER SYSTEM SET recovery_min_apply_delay = '1h'",
            "ALTER SYSTEM SET recovery_target = immediate",
            RELOAD,
        ],
        on=[BOTH],
        after=[*RESET, lambda case, _: case.run_steps(RESET, case.standby)],
    ),
    Scenario(
        "slots_and_subscriptions",
        """pg_create_physical_replication_slot, pg_copy_physical_replication_slot, pg_drop_replication_slot,
        pg_create_logical_replication_slot, pg_copy_logical_replication_slot, pg_replication_slot_advance,
        pg_logical_slot_get_changes, CREATE PUBLICATION, ALTER PUBLICATION, DROP PUBLICATION,
        CREATE SUBSCRIPTION, ALTER SUBSCRIPTION, DROP SUBSCRIPTION""",
        [
            "SELECT pg_create_physical_replication_slot('one', true)",
            "SELECT pg_copy_physical_replication_slot('one', 'two')",
            "SELECT pg_replication_slot_advance('two', 'FF/0')",
            "SELECT pg_drop_replication_slot('one'), pg_drop_replication_slot('two')",
            replicated("CREATE PUBLICATION feed FOR ALL TABLES", noticed="POSTGRESQL_PROBE_PUBLISHED"),
            "ALTER PUBLICATION feed SET (publish = 'insert'); DROP PUBLICATION feed",
            "CREATE SUBSCRIPTION s CONNECTION 'dbname=app' PUBLICATION feed WITH (connect = false)",
            "ALTER SUBSCRIPTION s SET (slot_name = NONE)",
            on_master(
                local(lambda case, node: case.drop_slot_of_standby(node)),
                "SELECT pg_create_logical_replication_slot('orders', 'test_decoding')",
                "SELECT pg_copy_logical_replication_slot('orders', 'brief', true)",
                "SELECT count(*) FROM pg_logical_slot_get_changes('orders', NULL, NULL)",
                local(noticed="POSTGRESQL_SLOT_WITHOUT_FAILOVER"),
                local(move, noticed="POSTGRESQL_SLOT_LEFT_BEHIND .* orders"),
                "SELECT pg_drop_replication_slot('orders')",
            ),
        ],
        on=[BOTH],
        before=[PROBE_WRITES],
        after=["DROP SUBSCRIPTION s"],
    ),
    Scenario(
        "recovery_control",
        "pg_promote, pg_wal_replay_pause, pg_wal_replay_resume",
        [
            local("SELECT pg_wal_replay_pause()", reported="POSTGRESQL_REPLAY_PAUSED"),
            promote_by_hand,
        ],
        on=[STANDBY],
        before=[
            Rejected(f"SELECT {name}()", "not in progress") for name in ("pg_promote", "pg_wal_replay_pause")
        ],
    ),
    Scenario(
        "programs_for_a_data_directory",
        """pg_ctl, postgres, postmaster, pg_checksums, pg_resetwal, pg_rewind, pg_upgrade, pg_archivecleanup,
        pg_createsubscriber""",
        [
            shell(
                """initdb -N -k new
                refused() { text=$1; shift; "$@" >said 2>&1 || :; cat said; grep -qE "$text" said; }
                refused 'shut down' pg_checksums --enable
                refused 'lock file' pg_resetwal -f "$PGDATA"
                refused 'lock file' postgres -D "$CONFIG"
                refused 'postmaster servicing|shut down' pg_upgrade -b "$BIN" -d "$CONFIG" -D new
                refused 'shut down' pg_rewind --no-ensure-shutdown -D "$PGDATA" --source-server=port=5432
                [ ! -e "$BIN/pg_createsubscriber" ] ||
                  refused 'is running' pg_createsubscriber -D "$PGDATA" -P dbname=postgres
                rm -r new"""
            ),
            # koi may kill a master that is still shutting down, which leaves the file.
            local(shell('pid=$(head -1 "$PGDATA/postmaster.pid"); pg_ctl stop || ! kill -0 $pid'), wait=3),
            local(stopped("pg_checksums --disable -N || pg_checksums --enable -N"), wait=0),
            local(
                stopped('pg_resetwal -f "$PGDATA"'),
                reported="The WAL was reset",
                advice=[koi("replica reinit {node} --yes")],
            ),
            shell(
                """redo=$(pg_controldata | sed -n 's/.*REDO WAL file: *//p')
                pg_archivecleanup "$PGDATA/pg_wal" $redo"""
            ),
        ],
        on=[BOTH],
        wait=0,
    ),
    Scenario(
        "tablespace",
        "CREATE TABLESPACE, ALTER TABLESPACE, DROP TABLESPACE",
        [
            shell("mkdir /var/lib/postgresql/space"),
            local(
                # The standby lacks the folder, so it ends before it can acknowledge the commit.
                shell(
                    """export PGOPTIONS=--synchronous_commit=local
                    psql -c "CREATE TABLESPACE s LOCATION '$HOME/space'" """
                ),
                # If each start succeeds before replay gets there, the advice leads to the log for the cause.
                reported="/var/lib/postgresql/space|is unstable",
                advice=[
                    lambda case, _: case.shell(case.standby, "mkdir -p /var/lib/postgresql/space"),
                    hurry,
                    lambda case, node: case.follow_advice("POSTGRESQL_TABLESPACE_NOT_BACKED_UP", None, node),
                ],
            ),
            "ALTER TABLESPACE s RENAME TO fast; ALTER TABLE koi_probe.writes SET TABLESPACE fast",
        ],
        on=[MASTER],
        after=["ALTER TABLE koi_probe.writes SET TABLESPACE pg_default", "DROP TABLESPACE fast"],
    ),
]
