"""The server on which `validate` tests a change."""

from postgresql_scripts import ScriptsCase


class TrialTest(ScriptsCase):
    def validate(self, setting: str, code: int = 0) -> str:
        changed = f"settings.{setting.partition('=')[0]}"
        return self.a.run("./validate", code=code, KOI_SETTINGS=setting, KOI_CHANGED=changed)

    def test_a_temporary_folder_of_another_user_is_not_used(self) -> None:
        self.assertEqual("", self.a.run("./validate", KOI_SETTINGS="work_mem=8MB", TMPDIR="/root"))

    def test_only_a_refusal_or_a_new_locale_needs_initdb(self) -> None:
        self.form()
        calls = self.a.folder / "initdb-calls"
        self.a.variables["POSTGRES"] = self.a.wrapped(initdb=f'echo >>"{calls}"; exec initdb "$@"')
        for setting in ("work_mem=8MB", "shared_preload_libraries=pg_stat_statements", "wal_level=logical"):
            self.assertEqual("", self.validate(setting))
        self.assertFalse(calls.exists())
        self.assertEqual("", self.validate("session_preload_libraries=auto_explain"))
        for setting, cause in (
            ("work_mem=8mb", 'invalid value for parameter "work_mem"'),
            ("autovacuum=perhaps", 'parameter "autovacuum" requires a Boolean value'),
            ("min_wal_size=2MB", "must be at least twice"),
            ("shared_preload_libraries=missing", 'could not access file "missing"'),
            ("session_preload_libraries=auto_explian", 'could not access file "auto_explian"'),
            ("local_preload_libraries=missing", "plugins/missing"),
            ("max_wal_senders=2", "max_wal_senders of 3 or more"),
            ("ssl=on", "server.crt"),
        ):
            said = self.validate(setting, code=1)
            self.assertIn(cause, said)
            self.assertNotIn("checkpoint", said)
        self.assertIn("nowhere", self.a.run("./validate", code=1, LOCALE="nowhere", KOI_CHANGED="LOCALE"))
        (self.a.service / "pg_hba.conf").write_text("host all all 10.0.0.0/8 scram\n")
        said = self.a.run("./validate", code=1, KOI_CHANGED="pg_hba.conf")
        self.assertEqual(1, said.count("pg_hba.conf: host all all 10.0.0.0/8 scram\n"), said)
