"""Settings that a running server takes, and full copies that keep starting again."""

import fnmatch
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor

from redis_site import ScriptsCase

from harness.machines import ROOT

LIMIT = "client-output-buffer-limit"


class SettingsTest(ScriptsCase):
    maxDiff = None

    def values(self) -> dict[str, str]:
        words = self.a.admin("CONFIG", "GET", "*")
        return dict(zip(words[::2], words[1::2], strict=True))

    def reload(self, *settings: str, code: int = 0) -> str:
        self.a.variables["KOI_SETTINGS"] = "".join(f"{line}\n" for line in settings)
        return str(self.a.run("reload", code))

    def status(self) -> str:
        (self.a.data / "koi.checked").unlink(missing_ok=True)
        return str(self.a.run("status", 91))

    def test_a_reload_gives_the_values_of_a_restart_also_for_removed_settings(self) -> None:
        self.a.configure("maxmemory 70mb", "save 900 1", "hash-max-ziplist-entries 7")
        self.a.run("start")
        before = self.values()
        self.reload(
            "MaxMemory=90mb",
            "save=60 5",
            "repl-timeout=99",
            "lua-time-limit=77",
            "hash-max-listpack-entries=9",
            f"{LIMIT}=replica 1gb 0 0",
            r'tls-key-file-pass="it\"s $a \\ b"',
        )
        reloaded = self.values()
        self.assertEqual(str(90 << 20), reloaded["maxmemory"])
        self.assertNotRegex(self.status(), "UNSAVED|PENDING")
        self.a.run("stop")
        self.a.run("start")
        self.assertEqual(reloaded, self.values())
        self.reload()
        self.assertEqual(before, self.values())

    def test_a_refused_change_leaves_all_values_and_can_be_taken_back(self) -> None:
        self.a.run("start")
        before = self.values()
        self.assertIn("immutable", self.reload("hz=20", "databases=3", code=1))
        self.assertRegex(self.status(), "KOI_RESTART_PENDING .*databases")
        self.assertIn("plenty", self.reload("maxmemory=plenty", code=1))
        self.reload()
        self.assertEqual(before, self.values())

    def test_a_maxmemory_far_below_the_data_evicts_nothing(self) -> None:
        self.a.configure("maxmemory-policy allkeys-lru")
        self.form()
        self.a.admin("SETRANGE", "large", 8 << 20, "x")
        self.assertIn("would evict", self.reload("maxmemory=4mb", code=1))
        self.reload("maxmemory=4gb")
        self.assertEqual(1, self.a.admin("EXISTS", "large"))

    def test_a_change_by_hand_is_reported_until_it_is_a_setting(self) -> None:
        self.a.run("start")
        self.a.admin("CONFIG", "SET", "hz", 20, "timeout", 500)
        self.reload("hz=20")
        self.assertIn("loses that: timeout.", self.status())

    def test_the_server_takes_every_listed_setting(self) -> None:
        self.a.run("start")
        patterns = re.sub("#.*", "", (ROOT / "templates/redis/reloaded").read_text()).split()
        values = self.values()
        listed = {name for pattern in patterns for name in fnmatch.filter(values, pattern)}
        self.assertGreater(len(listed), 100)
        self.reload(*(f'{name}="{values[name]}"' for name in listed))
        self.reload()
        self.assertEqual(values, self.values())

    def slow_down_copies(self) -> None:
        self.form()
        for number in range(20):
            self.a.admin("SET", number, os.urandom(2000).hex())
        self.b.configure("key-load-delay 100000", "loading-process-events-interval-bytes 1024")
        self.b.run("start")

    def follow_during(self, *command: str, code: int) -> str:
        with ThreadPoolExecutor() as pool:
            follow = pool.submit(self.b.follow, self.a, code)
            while not follow.done():
                self.a.admin("SET", "large", "x" * 300_000)
                if command and self.b.info("loading") == "1":
                    self.a.admin(*command)
                time.sleep(0.1)
            return str(follow.result())

    def test_an_overflow_is_named_and_the_advised_limit_ends_it(self) -> None:
        self.a.configure("repl-backlog-size 16kb", f"{LIMIT} replica 200kb 0 0")
        self.slow_down_copies()
        self.assertIn(LIMIT, self.follow_during(code=1))
        self.assertNotIn("KOI_PROGRESS", self.follow_during(code=1))
        (advised,) = re.findall(r'REDIS_COPY_REPEATED.*\n.*"(.*)"', self.b.run("status", 93))
        self.reload(f"{LIMIT}={advised}")
        self.follow_during(code=0)
        self.b.await_healthy(91)

    def test_the_buffer_is_not_blamed_for_other_interruptions(self) -> None:
        self.a.configure("repl-backlog-size 16kb")
        self.slow_down_copies()
        self.assertIn("interrupted", self.follow_during("CLIENT", "KILL", "TYPE", "replica", code=1))
