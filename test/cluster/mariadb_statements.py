"""Every topic of MariaDB's help tables and each of its tools: why it is harmless, or how it is tried.

A category that holds no statements stands as one entry. Each text of a step runs in a session of its own,
and has its statements separated by a semicolon and a space.
"""

import contextlib

from harness.pgclient import DatabaseError
from harness.statement_table import BOTH, MASTER, STANDBY, Harmless, Scenario, Unseen

EXPRESSIONS = Harmless(
    "These categories describe values and syntax. What a statement stores of them is replicated as rows.",
    """Arithmetic Operators, Assignment Operators, Bit Functions, Comparison Operators, Compound Statements,
    Control Flow Functions, Data Types, Date and Time Functions, Dynamic Column Functions,
    Encryption Functions, Functions, Functions and Modifiers for Use with GROUP BY, Galera Functions,
    Geographic Features, GeoJSON, Geometry Constructors, Geometry Properties, Geometry Relations,
    Help Metadata, Information Functions, JSON Functions, Language Structure, LineString Properties,
    Logical Operators, MBR, Miscellaneous Functions, Numeric Functions, Operators, Point Properties,
    Polygon Properties, Spider Functions, String Functions, Window Functions, WKB, WKT, Contents""",
)

SHOWN = """ANALYZE, AUTHORS, BINARY LOGS, BINLOG EVENTS, CHARACTER SET, CLIENT_STATISTICS, COLLATION, COLUMNS,
    CONTRIBUTORS, CREATE DATABASE, CREATE EVENT, CREATE FUNCTION, CREATE PACKAGE, CREATE PACKAGE BODY,
    CREATE PROCEDURE, CREATE SEQUENCE, CREATE TABLE, CREATE TRIGGER, CREATE USER, CREATE VIEW, DATABASES,
    ENGINE, ENGINE INNODB STATUS, ENGINES, ERRORS, EVENTS, EXPLAIN, FUNCTION CODE, FUNCTION STATUS, GRANTS,
    INDEX, LOCALES, MASTER STATUS, OPEN TABLES, PACKAGE BODY STATUS, PACKAGE STATUS, PLUGINS, PLUGINS SONAME,
    PRIVILEGES, PROCEDURE CODE, PROCEDURE STATUS, PROCESSLIST, PROFILE, PROFILES, QUERY_RESPONSE_TIME,
    RELAYLOG EVENTS, SLAVE HOSTS, SLAVE STATUS, STATUS, TABLE STATUS, TABLE_STATISTICS, TABLES, TRIGGERS,
    USER_STATISTICS, VARIABLES, WARNINGS, WSREP_MEMBERSHIP, WSREP_STATUS,
    REPLICA HOSTS, REPLICA STATUS, CREATE SERVER, INDEX_STATISTICS, INNODB STATUS (removed), USER_VARIABLES"""


def shell(command):
    return lambda case, node: case.site.execute(node, "bash", "-o", "pipefail", "-ec", command)


def answers(query, expected):
    def check(case, node):
        def has_answer():
            with contextlib.suppress(DatabaseError):  # The object may not be restored yet.
                return " ".join(case.execute(node, query)[0]) == expected
            return False

        case.eventually(has_answer, f"{query} gives {expected}")

    return check


def recovers(case, node):
    case.await_check(node)
    own = f"'mysql', 'koi_replication', 'koi_standby_{case.standby}'"
    answers(f"SELECT COUNT(DISTINCT user) FROM mysql.user WHERE user IN ({own})", "3")(case, case.master)
    case.assert_works("a step")


def on_own_accounts(statement):
    def run(case, node):
        accounts = ("mysql@localhost", "koi_replication", f"koi_standby_{case.standby}")
        case.execute(node, "; ".join(statement.format(account) for account in accounts))

    return run


def import_other_server(case, node):
    """The dump is of a server that has the application's account, and none of koi's."""
    dump = case.site.folder / "all.sql"
    options = "--all-databases --ignore-database=app --ignore-database=koi_probe --skip-extended-insert"
    own = r"^INSERT INTO .(db|\w+_priv). .*'(koi_|localhost','mysql','\{)"
    left_out = ("gtid_slave_pos", "help_topic", "help_relation", "help_keyword")
    tables = " ".join(f"--ignore-table=mysql.{name}" for name in left_out)
    shell(f'mariadb-dump {options} {tables} | grep -avE "{own}" >{dump}; mariadb <{dump}')(case, node)


def purge_unarchived(case, node):
    """The archive is out of reach meanwhile."""
    folder = case.site.folder / "backups"
    folder.chmod(0)
    case.await_problem("MARIADB_ARCHIVE_FAILING")
    case.site.await_writes(2)
    newest = case.execute(node, "FLUSH BINARY LOGS; SHOW MASTER STATUS")[0][0]
    purge = f"PURGE BINARY LOGS TO '{newest}'; SHOW BINARY LOGS"
    case.eventually(lambda: len(case.execute(node, purge)) == 1, "the log is purged")
    folder.chmod(0o755)
    case.eventually(lambda: list(folder.glob("binlogs/*/koi_resumed")), "the gap is recorded")


def filter_replication(case, node):
    """The master has no source that it could start."""
    resume = "" if node == case.master else "; START SLAVE"
    case.execute(node, "STOP SLAVE; SET GLOBAL replicate_ignore_db = 'app'" + resume)


def end_all_sessions(case, node):
    for (session,) in case.execute(node, "SELECT id FROM information_schema.processlist"):
        with contextlib.suppress(DatabaseError):  # It has ended.
            case.execute(node, f"KILL CONNECTION {session}")


SCHEMA = [
    "CREATE OR REPLACE DATABASE s; ALTER DATABASE s CHARACTER SET utf8mb4",
    "CREATE TABLE s.t (id int PRIMARY KEY, n int, twice int AS (n * 2) INVISIBLE, CONSTRAINT CHECK (n >= 0))",
    "CREATE INDEX i ON s.t (n); DROP INDEX i ON s.t; ALTER TABLE app.written FORCE",
    "CREATE TABLE s.u AS SELECT 1 AS a; RENAME TABLE s.u TO s.w; TRUNCATE TABLE s.w; DROP TABLE s.w",
    "CREATE TABLE s.h (a int PRIMARY KEY) WITH SYSTEM VERSIONING",
    "INSERT s.h VALUES (1); UPDATE s.h SET a = 2",
    "CREATE VIEW s.v AS SELECT 1; ALTER VIEW s.v AS SELECT 2; REPAIR VIEW s.v; DROP VIEW s.v",
    "CREATE PROCEDURE s.p() INSERT s.t VALUES (1, 1); ALTER PROCEDURE s.p COMMENT 'x'",
    "CREATE FUNCTION s.f() RETURNS int DETERMINISTIC RETURN 1; ALTER FUNCTION s.f COMMENT 'x'",
    "CREATE TRIGGER s.g BEFORE INSERT ON s.t FOR EACH ROW SET NEW.n = s.f(); CALL s.p",
    "DROP TRIGGER s.g; DROP FUNCTION s.f; DROP PROCEDURE s.p",
    "SET sql_mode = ORACLE; CREATE PACKAGE s.k AS END; "
    "CREATE PACKAGE BODY s.k AS PROCEDURE p AS BEGIN NULL;END;END; DROP PACKAGE BODY s.k; DROP PACKAGE s.k",
    "CREATE EVENT s.e ON SCHEDULE EVERY 1 DAY DO DO 1; ALTER EVENT s.e DISABLE; DROP EVENT s.e",
    "CREATE SEQUENCE s.q; ALTER SEQUENCE s.q NOCACHE; DO SETVAL(s.q, 50); DO NEXT VALUE FOR s.q",
    "CREATE SEQUENCE s.r; DROP SEQUENCE s.r",
    "REPLACE s.t VALUES (2, 2), (9, 9); UPDATE s.t SET n = n + 1; DELETE FROM s.t WHERE id = 9",
    shell("printf '3\\t3' | mariadb -e \"LOAD DATA LOCAL INFILE '/dev/stdin' INTO TABLE s.t\""),
    "START TRANSACTION; INSERT s.t VALUES (4, 4); SAVEPOINT p; DELETE FROM s.t; ROLLBACK TO p; COMMIT",
    "XA START 'kept'; INSERT s.h VALUES (5); XA END 'kept'; XA PREPARE 'kept'",
    "ANALYZE TABLE app.written PERSISTENT FOR ALL; OPTIMIZE TABLE app.written",
    "REPAIR TABLE mysql.global_priv",
    "FLUSH TABLES; FLUSH PRIVILEGES; FLUSH STATUS",
    shell("mariadb-check --optimize koi_probe; mariadb-check --analyze mysql"),
    shell("mariadb-tzinfo-to-sql /usr/share/zoneinfo/UTC Test/UTC | mariadb mysql"),
    "DELETE FROM koi_probe.writes; DROP DATABASE koi_probe",
]

REPLAY = [
    "CREATE TABLE app.again (id int PRIMARY KEY); FLUSH BINARY LOGS; INSERT app.again VALUES (1)",
    shell(
        "log=$(ls /var/lib/mysql/koi-bin.*[0-9] | tail -n 1); cp $log /run/mysqld/log;"
        " mariadb -e 'DELETE FROM app.again'; mariadb-binlog --database=app --table=again"
        " /run/mysqld/log | grep -av gtid_seq_no | mariadb"
    ),
]

TABLE = [
    EXPRESSIONS,
    Harmless("They only read.", [f"SHOW {what}" for what in SHOWN.split(",")]),
    Harmless(
        "They change no table.",
        """SELECT, SELECT INTO OUTFILE, SELECT INTO DUMPFILE, HANDLER Commands, HELP Command, DESCRIBE,
        EXPLAIN, CHECK TABLE, CHECK VIEW, CHECKSUM TABLE, PREVIOUS VALUE FOR sequence_name, mariadb-show,
        mariadb-access, mariadb-report, mariadb-dumpslow, mariadb-find-rows, mariadb-conv, mariadb-waitpid""",
    ),
    Harmless(
        "They change only their own session, or a cache.",
        """USE [DATABASE], SET NAMES, SET PATH, SET CHARACTER SET, SET ROLE, CACHE INDEX, LOAD INDEX,
        FLUSH QUERY CACHE, PREPARE Statement, DEALLOCATE / DROP PREPARE""",
    ),
    Harmless(
        "They only run statements that have entries of their own.",
        """EXECUTE Statement, EXECUTE IMMEDIATE, SET STATEMENT, ANALYZE Statement, mariadb-import,
        mariadb-slap, mariadb-analyze, mariadb-optimize, mariadb-repair, mariadb-convert-table-format,
        mariadb-hotcopy, mariadb-setpermission, mariadb-secure-installation""",
    ),
    Harmless(
        "These variants of INSERT, REPLACE and LOAD DATA log the same row events.",
        """INSERT SELECT, INSERT DELAYED, INSERT IGNORE, INSERT ON DUPLICATE KEY UPDATE, INSERT...RETURNING,
        REPLACE...RETURNING, LOAD XML""",
    ),
    Harmless(
        "The server no longer implements them.",
        """CREATE TABLESPACE, ALTER TABLESPACE, DROP TABLESPACE, CREATE LOGFILE GROUP, ALTER LOGFILE GROUP,
        DROP LOGFILE GROUP, EXPLAIN ANALYZE""",
    ),
    Harmless(
        "These topics explain a clause or a concept, and are no statements.",
        """About SHOW, Extended Show, Roles Overview, Authentication from MariaDB 10.4, Plugin Overview,
        Sequence Overview, Dynamic Columns, Dynamic Columns from MariaDB 10, JOIN Syntax, UNION, EXCEPT,
        INTERSECT, Precedence Control in Table Operations, Scalar Subqueries, Row Subqueries,
        Subqueries and ANY, Subqueries and ALL, Subqueries and EXISTS, Subqueries and JOINs,
        Subqueries in a FROM Clause, Subquery Limitations, Concurrent Inserts,
        INSERT - Default & Duplicate Values, FOR UPDATE, LOCK IN SHARE MODE, GROUP BY, ORDER BY, LIMIT,
        IGNORE, DUAL, WITH, PROCEDURE, Useful MariaDB Queries, Comment Syntax, HANDLER for MEMORY Tables,
        Recursive Common Table Expressions Overview, Non-Recursive Common Table Expressions Overview,
        SELECT WITH ROLLUP, SELECT ... OFFSET ... FETCH, HIGH_PRIORITY and LOW_PRIORITY, Optimizer Hints,
        Application-Time Periods, Bitemporal Tables, Transaction Timeouts, WAIT and NOWAIT, Metadata Locking,
        ANALYZE FORMAT=JSON, ANALYZE FORMAT=JSON Examples, EXPLAIN FORMAT=JSON, MERGE,
        Creating User-Defined Functions, mysql.func Table, User-Defined Functions Calling Sequences,
        User-Defined Functions Security, ANALYZE: Interpreting rows and filtered members,
        Using Buffer UPDATE Algorithm, Storage Snapshots and BACKUP STAGE Statements, Replication Statements,
        SET Statements, Online Schema Change, Atomic DDL, CREATE, Generated Columns, Silent Column Changes,
        Renaming Databases, Advanced Joins, Subqueries, Subqueries With ANY and SOME,
        Subqueries in a FROM Clause (Derived Tables), Joins, Comma vs JOIN, MINUS,
        Subqueries with IN and NOT IN, SQL statements Causing an Implicit Commit, READ COMMITTED,
        READ UNCOMMITTED, REPEATABLE READ, SERIALIZABLE""",
    ),
    Harmless(
        "These topics describe a plugin. The statements that load one have their own entries.",
        """Authentication Plugin - caching_sha2_password, Authentication Plugin - ed25519,
        Authentication Plugin - GSSAPI, Authentication Plugin - mysql_native_password,
        Authentication Plugin - mysql_old_password, Authentication Plugin - Named Pipe,
        Authentication Plugin - PARSEC, Authentication Plugin - SHA-256, Authentication Plugin - Unix Socket,
        Authentication Plugin - PAM, Authentication with JWT OIDC and OAuth 2.0 via PAM,
        Configuring PAM Authentication and User Mapping with LDAP Authen,
        Configuring PAM Authentication and User Mapping with Unix Authen, User and Group Mapping with PAM,
        Pluggable Authentication Overview, Plugin Maturity, Audit Plugin Configuration,
        Audit Plugin Installation, Audit Plugin Location and Rotation of Logs, Audit Plugin Log Format,
        Audit Plugin Log Settings, Audit Plugin Options and System Variables, Audit Plugin Overview,
        Audit Plugin Status Variables, Audit Plugin Versions, MariaDB Enterprise Audit, WSREP_INFO Plugin,
        wsrep_provider, Disks Plugin, Feedback Plugin, METADATA_LOCK_INFO Plugin, mhnsw, MYSQL_JSON,
        online_alter_log, Query Cache Information Plugin, Query Response Time Plugin, User Variables Plugin,
        Cracklib Password Check Plugin, Password Reuse Check Plugin, Password Validation Plugin Overview,
        password_reuse_check_interval Variable, Simple Password Check Plugin""",
    ),
    Harmless("It only prints options for a unit of systemd.", "mariadb-service-convert"),
    Unseen("The write is in no log.", "SET SQL_LOG_BIN", "A write with `sql_log_bin = 0` reaches no standby"),
    Unseen(
        "The server does not replicate them.",
        """INSTALL PLUGIN, INSTALL SONAME, UNINSTALL PLUGIN, UNINSTALL SONAME, CREATE SERVER, ALTER SERVER,
        DROP SERVER""",
        "`INSTALL PLUGIN`, `CREATE SERVER` and the files of `IMPORT TABLESPACE` stay on one node",
    ),
    Unseen(
        "A library can do anything, and koi does not compare the nodes' files.",
        "CREATE FUNCTION UDF, DROP FUNCTION UDF",
        "Install the library of a user-defined function on every node",
    ),
    Unseen(
        "A transaction that is skipped between two checks leaves no trace in the GTIDs.",
        "SET, SET GLOBAL SQL_SLAVE_SKIP_COUNTER",
        "skip a transaction with `sql_slave_skip_counter` or `gtid_slave_pos`",
    ),
    Unseen(
        "They change the files of a stopped server.",
        "mariadb-install-db, mariadb-plugin, mariadb-fix-extensions",
        "a server or a tool that used the data while koinode was down",
    ),
    Scenario(
        "schema_and_rows",
        """CREATE DATABASE, ALTER DATABASE, DROP DATABASE, CREATE TABLE, ALTER TABLE, RENAME TABLE,
        DROP TABLE, TRUNCATE TABLE, CONSTRAINT, Invisible Columns,
        Generated (Virtual and Persistent/Stored) Columns, System-Versioned Tables, CREATE INDEX, DROP INDEX,
        CREATE VIEW, ALTER VIEW, REPAIR VIEW, DROP VIEW, CREATE PROCEDURE, ALTER PROCEDURE, DROP PROCEDURE,
        CALL, CREATE FUNCTION, ALTER FUNCTION, DROP FUNCTION, CREATE TRIGGER, DROP TRIGGER, CREATE PACKAGE,
        CREATE PACKAGE BODY, DROP PACKAGE, DROP PACKAGE BODY, CREATE EVENT, ALTER EVENT, DROP EVENT,
        CREATE SEQUENCE, ALTER SEQUENCE, DROP SEQUENCE, SETVAL, NEXT VALUE for sequence_name, DO, INSERT,
        REPLACE, UPDATE, DELETE, LOAD DATA INFILE, START TRANSACTION, SAVEPOINT, ROLLBACK, COMMIT,
        XA Transactions, ANALYZE TABLE, OPTIMIZE TABLE, REPAIR TABLE, FLUSH, mariadb-check,
        mariadb-tzinfo-to-sql""",
        SCHEMA,
        on=[MASTER],
        repaired="koi_probe",
        after=[
            "XA COMMIT 'kept'",
            answers("SELECT SUM(n), (SELECT SUM(a) FROM s.h) FROM s.t", "12 7"),
            answers("SELECT next_not_cached_value FROM s.q", "52"),
            "DROP DATABASE s",
        ],
    ),
    Scenario(
        "schema_and_rows",
        "CREATE TABLE, INSERT, DROP USER",
        [*SCHEMA, "DROP USER mysql@localhost"],
        before=["DELETE FROM mysql.time_zone_name WHERE Name = 'Test/UTC'"],
        on=[STANDBY],
        reported="MARIADB_OWN_WRITES",
    ),
    Scenario(
        "accounts",
        """CREATE USER, ALTER USER, RENAME USER, DROP USER, SET PASSWORD, GRANT, REVOKE, CREATE ROLE,
        DROP ROLE, SET DEFAULT ROLE, Account Locking, User Password Expiry""",
        [
            "CREATE USER reader; CREATE ROLE r; GRANT r TO reader, koi_replication",
            "SET DEFAULT ROLE r FOR reader; DROP ROLE r",
            on_own_accounts("ALTER USER {} ACCOUNT LOCK PASSWORD EXPIRE"),
            "SET PASSWORD FOR koi_replication = PASSWORD('other')",
            on_own_accounts("REVOKE ALL, GRANT OPTION FROM {}"),
            recovers,
            on_own_accounts("RENAME USER {0} TO old_{0}; DROP USER old_{0}"),
            recovers,
            on_own_accounts("DROP USER {}"),
        ],
        on=[MASTER],
        repaired="koi_replication",
        after=["DROP USER reader"],
    ),
    Scenario(
        "imported_dump",
        "mariadb-dump, mariadb, SET",
        [
            "SET GLOBAL gtid_slave_pos = CONCAT('0-77-', SUBSTRING_INDEX(@@gtid_binlog_pos, '-', -1) + 9000)",
            import_other_server,
            "FLUSH PRIVILEGES",
        ],
        on=[MASTER],
        repaired="koi_replication",
    ),
    Scenario(
        "dump_with_the_table_of_the_applier",
        "mariadb-dump, mariadb",
        [
            shell("mariadb-dump mysql gtid_slave_pos >/run/mysqld/dump"),
            "DROP TABLE mysql.gtid_slave_pos",  # as the import does, which lets other writes in
            lambda case, _: case.site.await_writes(2),
            shell("mariadb mysql </run/mysqld/dump"),
            lambda case, _: case.take_backup(),  # A restore from an earlier one stops at the import.
        ],
        on=[MASTER],
        reported="MARIADB_APPLIER_FAILED",
    ),
    Scenario(
        "own_dump_without_a_flush",
        "mariadb-dump, mariadb",
        [
            shell("mariadb-dump mysql global_priv db >/run/mysqld/dump; mariadb mysql </run/mysqld/dump"),
            lambda case, _: case.move_to(case.standby),
        ],
        on=[MASTER],
    ),
    Scenario(
        "locks_tools_and_settings",
        """LOCK TABLES, UNLOCK TABLES, FLUSH, FLUSH TABLES FOR EXPORT, BACKUP STAGE, BACKUP LOCK, RESET, SET,
        SET Variable, SET TRANSACTION, KILL, KILL [CONNECTION | QUERY], INSTALL SONAME, UNINSTALL SONAME,
        mariadb-dump, mariadb-backup, mariadb-upgrade, mariadb-admin""",
        [
            "LOCK TABLES app.written WRITE, koi_probe.writes WRITE; DO SLEEP(2); UNLOCK TABLES",
            "FLUSH TABLES WITH READ LOCK; DO SLEEP(3)",
            "FLUSH TABLES app.written FOR EXPORT; UNLOCK TABLES; BACKUP LOCK app.written; BACKUP UNLOCK",
            "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT; DO SLEEP(2); BACKUP STAGE END",
            "FLUSH LOCAL LOGS, STATUS, HOSTS, PRIVILEGES, USER_RESOURCES; RESET QUERY CACHE",
            "INSTALL SONAME 'metadata_lock_info'; UNINSTALL SONAME 'metadata_lock_info'",
            shell("mariadb-dump --all-databases --master-data --flush-logs >/dev/null"),
            shell(
                "mariadb-backup --backup --user=root --stream=xbstream --target-dir=/run/mysqld >/dev/null"
            ),
            shell("mariadb-upgrade --force --silent; mariadb-admin --local flush-logs"),
            end_all_sessions,
            "SET GLOBAL sync_binlog = 0, sync_relay_log = 0, innodb_flush_log_at_trx_commit = 2",
            "SET GLOBAL binlog_format = STATEMENT, binlog_checksum = NONE, gtid_strict_mode = OFF",
            "SET GLOBAL server_id = 1, gtid_domain_id = 0, read_only = OFF, slave_exec_mode = IDEMPOTENT",
            "SET GLOBAL rpl_semi_sync_master_enabled = NOT @@rpl_semi_sync_master_enabled",
            "SET GLOBAL rpl_semi_sync_slave_enabled = OFF",
            answers(
                "SELECT @@sync_binlog, @@binlog_format, @@binlog_checksum, @@server_id > 1", "1 ROW CRC32 1"
            ),
            "SET GLOBAL TRANSACTION READ ONLY",
        ],
        on=[BOTH],
        repaired="sync_binlog",
        reported="MARIADB_READ_ONLY",
    ),
    Scenario(
        "replication_control",
        """STOP SLAVE, STOP REPLICA, START SLAVE, START REPLICA, RESET SLAVE, RESET REPLICA,
        RESET SLAVE/REPLICA, CHANGE MASTER TO, SET, SHUTDOWN""",
        [
            "STOP SLAVE",
            recovers,
            "STOP SLAVE; RESET SLAVE ALL",
            recovers,
            "STOP SLAVE; CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = 9, MASTER_DELAY = 3600; "
            "START SLAVE",
            recovers,
            filter_replication,
            recovers,
            "SHUTDOWN",
        ],
        on=[BOTH],
        wait=5,
    ),
    Scenario("reset_master", "RESET MASTER, RESET", ["RESET MASTER"], on=[BOTH], wait=5),
    Scenario("purge", "PURGE BINARY LOGS", [purge_unarchived], on=[MASTER]),
    Scenario(
        "replayed_log",
        "BINLOG, mariadb-binlog",
        REPLAY,
        on=[MASTER],
        after=[answers("SELECT id FROM app.again", "1"), "DROP TABLE app.again"],
    ),
    Scenario(
        "account_with_a_plugin",
        "INSTALL PLUGIN, CREATE USER",
        [
            "INSTALL PLUGIN ed25519 SONAME 'auth_ed25519'",
            lambda case, _: case.take_backup(),  # An earlier backup lacks the plugin.
            "CREATE USER modern IDENTIFIED VIA ed25519 USING PASSWORD('secret')",
        ],
        on=[MASTER],
        reported="MARIADB_APPLIER_FAILED",
        after=["DROP USER modern"],
    ),
    Scenario(
        "locked_accounts",
        "ALTER USER, REVOKE",
        # No step can follow, because koi may stop a standby that denies its login.
        [
            "ALTER USER IF EXISTS koi_replication ACCOUNT LOCK",
            "ALTER USER mysql@localhost ACCOUNT LOCK; REVOKE ALL, GRANT OPTION FROM mysql@localhost",
        ],
        on=[STANDBY],
        reported="MARIADB_OWN_WRITES",
    ),
    Scenario(
        "logs_and_a_dump",
        "PURGE BINARY LOGS, BINLOG, mariadb-binlog, INSTALL PLUGIN, mariadb-dump",
        [
            "FLUSH BINARY LOGS; DO SLEEP(2); PURGE BINARY LOGS BEFORE NOW()",
            recovers,
            "INSTALL PLUGIN locales SONAME 'locales'",
            *REPLAY,
            import_other_server,
            "FLUSH PRIVILEGES",
        ],
        on=[STANDBY],
        reported="MARIADB_OWN_WRITES",
    ),
]
