"""What the templates of both databases do for a declared database, with their scripts and real servers."""

import shutil

from harness.machines import demo

DATABASE = 'it\'s "a" `shop_%`; \\ü'
OWNER = "o'\"`; \\:x ü"
FIRST, SECOND = "first 'pass' \\ü-Q1", "second-Pass-2"


class OwnerScenarios:
    """A case gives the methods that differ, such as `fail_over` and `logs_in`."""

    def declare(self, **variables):
        for node in (self.a, self.b):
            node.variables.update(KOI_FEATURE_LEVEL=7, **variables)

    def write_password(self, password, name="owner-generated"):
        (self.a.service / "secrets" / name).write_text(password + "\n")

    def await_line(self, master, text):
        """Returns all that `status` has printed until then."""
        said = []

        def found():
            said.append(master.status(master))
            return text in said[-1]

        try:
            demo.await_that(found, 60, f"{master.name} says: {text}", 0.2)
        except demo.Failure as failure:
            raise demo.Failure(f"{failure}, but said:\n{''.join(dict.fromkeys(said))}") from None
        return "".join(said)

    def check_anew(self, text):
        """A new token makes the check due, and drops its last result."""
        token = self.a.variables.get("LOGIN_ID", "") + "x"
        self.declare(LOGIN_ID=token)
        said = self.await_line(self.a, text)
        self.assertEqual("KOI_USABLE" in text, "KOI_USABLE" in said, said)
        self.assertNotIn("critical", said)
        return said

    def assert_waits(self, text):
        said = self.await_line(self.a, text) + "".join(self.a.status(self.a) for _ in range(5))
        self.assertNotIn("KOI_USABLE", said)
        self.assertFalse(self.has_user("shop"))
        return said

    def test_odd_names_survive_a_failover_and_a_new_password(self):
        a, b = self.a, self.b
        self.form(b)
        self.assertNotIn("KOI_USABLE", a.status(a, KOI_FEATURE_LEVEL=6))
        self.declare()
        self.assertIn("KOI_USABLE -\n", a.status(a))
        self.declare(DATABASE_NAME=DATABASE, DATABASE_OWNER=OWNER, LOGIN_ID="one")
        self.assertIn("has no password", a.run("./validate", code=1))
        self.write_password(FIRST)
        self.assertNotIn("lacks rights", a.run("./validate"))
        self.assertIn("KOI_REPAIRED created the database", self.await_line(a, "KOI_USABLE one\n"))
        self.assertTrue(self.creates_table(a, DATABASE, OWNER, FIRST))
        self.assertNotIn("KOI_USABLE", b.status(a))

        self.fail_over()
        self.assertNotIn("KOI_REPAIRED", self.await_line(b, "KOI_USABLE one\n"))
        self.write_password(SECOND)
        self.declare(LOGIN_ID="two")
        b.run("./validate")
        said = self.await_line(b, "KOI_USABLE two\n")
        self.assertNotIn("KOI_USABLE one", said)
        self.assertTrue(self.creates_table(b, DATABASE, OWNER, SECOND))
        self.assertFalse(self.creates_table(b, DATABASE, OWNER, FIRST))
        for node in (a, b):
            self.assertNotIn("-Pass-", (node.state / "server.log").read_text(errors="replace") + said)

    def test_restrictions_and_a_dropped_database_are_reported_and_stay(self):
        a = self.a
        self.form()
        self.write_password(FIRST)
        self.declare(DATABASE_NAME="shop")
        self.await_line(a, "KOI_USABLE -\n")
        before = self.written()
        self.check_anew("KOI_USABLE")
        self.assertEqual(before, self.written())
        for restrict, lift, cause in self.RESTRICTIONS:
            a.sql(restrict)
            self.assertIn(cause, self.check_anew("KOI_PROBLEM [DATABASE_LOGIN_FAILS]"))
            a.sql(lift)
        a.sql(self.SET_PASSWORD)
        self.assertIn("KOI_REPAIRED set the password", self.check_anew("KOI_USABLE"))
        self.exclude_own_addresses()
        self.assertNotIn("DATABASE_", self.check_anew("KOI_USABLE"))
        a.sql("DROP DATABASE shop")
        self.check_anew("KOI_PROBLEM [DATABASE_GONE]")
        self.assertIn("does not create it again", a.run("./validate"))

    def test_a_foreign_user_needs_its_password_and_keeps_it(self):
        a = self.a
        self.form()
        a.sql(self.CREATE_USER)
        self.write_password(FIRST)
        self.declare(DATABASE_NAME="shop")
        self.assertIn("koi did not create it", a.run("./validate", code=1))
        a.run("./validate", KOI_CHANGED="LISTEN")
        begin = {"KOI_CHANGED": "AWAIT_RESTORE", "AWAIT_RESTORE": "false"}
        self.assertIn("secrets/owner", a.run("./validate", code=1, **begin))
        self.check_anew("KOI_PROBLEM [DATABASE_OWNER_FOREIGN]")
        self.write_password(FIRST, "owner")
        said = a.run("./validate", code=1)
        self.assertIn("cannot log in", said)
        self.assertNotIn(FIRST, said)
        self.check_anew("KOI_PROBLEM [DATABASE_LOGIN_FAILS]")
        self.write_password(SECOND, "owner")
        a.run("./validate")
        self.check_anew("KOI_USABLE")
        self.assertTrue(self.creates_table(a, "shop", "shop", SECOND))
        self.assertIn("lacks rights", a.run("./validate", DATABASE_OWNER="other"))
        self.assertIn("superuser", a.run("./validate", code=1, DATABASE_OWNER="root"))
        said = a.run("./check", code=1, KOI_LOCAL="true", KOI_USER=self.USER)
        self.assertIn("cluster definition", said)

    def test_the_login_uses_tls_where_that_is_required(self):
        a, folder = self.a, self.a.root / "keys"
        folder.mkdir()
        shutil.chown(folder, self.USER)
        key, certificate = folder / "server.key", folder / "server.crt"
        files = ("-keyout", key, "-out", certificate)
        a.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=db", *files)
        self.write_password(FIRST)
        self.declare(TLS_KEY=key, TLS_CERT=certificate, KOI_SETTINGS="koi.tls=require\n")
        self.declare(DATABASE_NAME="shop")
        self.promote_alone()
        self.check_anew("KOI_USABLE")
        restrict, cause = self.SEEN_ONLY_BY_A_LOGIN
        a.sql(restrict)
        self.assertIn(cause, self.check_anew("KOI_PROBLEM [DATABASE_LOGIN_FAILS]"))

    def test_nothing_is_created_before_a_restore(self):
        a, repository = self.a, self.a.root / "repository"
        repository.mkdir()
        shutil.chown(repository, self.USER)
        self.write_password(FIRST)
        self.declare(DATABASE_NAME="shop", AWAIT_RESTORE="true", **self.use_repository(repository))
        self.begin_empty()
        self.assert_waits("KOI_NOTICE [DATABASE_AWAITS_RESTORE]")
        del a.variables["AWAIT_RESTORE"]
        self.await_line(a, "KOI_USABLE -\n")
        a.run("./backup")

        self.begin_empty()
        self.assertIn("koi database begin", self.assert_waits(f"KOI_NOTICE [{self.FOREIGN_BACKUPS}]"))
        self.write_password(SECOND)
        restore = {"KOI_RESTORE_TO": "latest", "KOI_RESTORE_ID": "1"}
        a.run("./restore", KOI_RESTORE="prepare", **restore)
        a.demote("stop")
        a.run("./restore", KOI_RESTORE="install", **restore)
        self.promote_alone()
        said = self.await_line(a, "KOI_USABLE -\n")
        self.assertNotIn("created the", said)
        self.assertTrue(self.creates_table(a, "shop", "shop", SECOND))

        self.begin_empty()
        self.declare(AWAIT_RESTORE="false")
        self.assertIn("created the database", self.await_line(a, "KOI_USABLE -\n"))

    def begin_empty(self):
        if self.a.state.exists():
            self.a.demote("stop")
            for entry in [*self.a.data.iterdir(), self.a.state]:
                if entry.is_dir():
                    shutil.rmtree(entry)
                else:
                    entry.unlink(missing_ok=True)
        self.promote_alone()
