"""A declared database and its owner in MariaDB."""

from hashlib import sha1

from mariadb_scripts import SERVER, ScriptsCase
from owner_scenarios import FIRST, SECOND, OwnerScenarios

FIRST_HASH = "*" + sha1(sha1(FIRST.encode()).digest()).hexdigest().upper()


class OwnerTest(OwnerScenarios, ScriptsCase):
    USER, FOREIGN_BACKUPS = "mysql", "DATABASE_AWAITS_RESTORE"
    CREATE_USER = f"CREATE USER shop@'127.%' IDENTIFIED BY '{SECOND}'"
    SET_PASSWORD = "ALTER USER shop IDENTIFIED BY 'other'"
    RESTRICTIONS = (
        ("ALTER USER shop ACCOUNT LOCK", "ALTER USER shop ACCOUNT UNLOCK", "locked"),
        ("REVOKE ALL ON shop.* FROM shop", "GRANT ALL ON shop.* TO shop", "no rights"),
        ("ALTER USER shop PASSWORD EXPIRE", "DO 0", "expired"),
    )
    SEEN_ONLY_BY_A_LOGIN = (
        "SET STATEMENT timestamp = 1000000000 FOR ALTER USER shop IDENTIFIED BY PASSWORD"
        f" '{FIRST_HASH}' PASSWORD EXPIRE INTERVAL 1 DAY",
        "PASSWORD",
    )

    def promote_alone(self):
        self.a.run("./start")
        self.a.promote()

    def fail_over(self):
        self.a.demote("move")
        self.b.position()
        self.b.promote()

    def has_user(self, name):
        return self.a.sql(f"SELECT COUNT(*) FROM mysql.global_priv WHERE User = '{name}'") == "1"

    def written(self):
        return self.a.sql("SELECT @@gtid_binlog_pos")

    def creates_table(self, node, database, user, password):
        login = (f"-h{node.address}", f"-P{node.port}", f"--user={user}", f"--database={database}")
        options = ("--no-defaults", "--default-character-set=utf8mb4", "--skip-ssl", *login)
        statement = "CREATE TABLE IF NOT EXISTS own (id int PRIMARY KEY)"
        program = SERVER.parents[1] / "bin/mariadb"
        with node.spawn(program, *options, "-e", statement, MYSQL_PWD=password) as client:
            client.communicate()
        return client.returncode == 0

    def exclude_own_addresses(self):
        self.a.sql("CREATE USER ''@'127.0.0.%'", "CREATE USER shop@localhost IDENTIFIED BY 'other'")
        self.assertFalse(self.creates_table(self.a, "shop", "shop", FIRST))

    def use_repository(self, folder):
        return {"BACKUP_FOLDER": folder}

    def test_creation_waits_for_a_standby_and_passes_a_password_plugin(self):
        a, b = self.a, self.b
        self.form(b)
        for node in (a, b):
            node.sql("SET sql_log_bin = 0", "INSTALL SONAME 'simple_password_check'")
        b.demote("stop")
        self.write_password(FIRST)
        self.declare(DATABASE_NAME="shop")
        self.assert_waits("KOI_REPORT")
        b.run("./start")
        b.follow(a)
        self.await_line(a, "KOI_USABLE")
        self.assertEqual("1", a.sql("SELECT @@strict_password_validation"))
        b.await_answer("SHOW DATABASES LIKE 'shop'", "shop")
        self.assertNotIn("KOI_PROBLEM", a.status(a))

    def test_the_plan_asks_a_server_that_koi_has_not_started(self):
        a = self.a
        with self.folder.joinpath("my.cnf").open("a") as options:
            options.write(f"socket = {a.data}/hand.sock\n")
        self.write_password(FIRST)
        with a.start_by_hand() as session:
            session.query(self.CREATE_USER)
            self.assertIn("were not compared", a.run("./validate", DATABASE_NAME="shop"))
            session.query("GRANT ALL ON *.* TO mysql@localhost IDENTIFIED VIA unix_socket")
        self.assertIn("koi did not create it", a.run("./validate", code=1, DATABASE_NAME="shop"))
        self.write_password(SECOND, "owner")
        self.assertNotIn("shop", a.run("./validate", DATABASE_NAME="shop"))
