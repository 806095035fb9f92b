"""A check that has not judged its server, under a real daemon."""

import os
import signal

from harness.case import ClusterCase, timing
from harness.machines import now

SCRIPTS = {
    "start": "sleep 1000 >/dev/null 2>&1 & echo $! >../pid",
    "stop": 'kill -9 "$(cat ../pid)"; echo >>../stops',
    "status": '[ ! -e ../hang ] || exec sleep 1000; echo "KOI_SERVER $(cat ../pid) answered"',
}


class CheckEvidenceTest(ClusterCase):
    names = ("a",)
    cluster = 'electors "a"'
    rest = timing()

    def test_a_hanging_check_fails_the_service_only_once_its_server_has_ended(self):
        a = self.site["a"]
        state = a.folder / "state-of-app"
        state.mkdir()
        folder = a.folder / "etc/services/2-app"
        folder.mkdir()
        (folder / "service.conf").write_text("status_interval 200ms\nstatus_timeout 2s\n")
        for action, text in SCRIPTS.items():
            (folder / action).write_text("#!/bin/sh\n" + text.replace("../", f"{state}/") + "\n")
            (folder / action).chmod(0o755)
        self.settle()

        def codes():
            return [problem["code"] for problem in a.status()["problems"]]

        since = now()
        (state / "hang").touch()
        self.eventually(lambda: "STATUS_CANNOT_RUN" in codes(), "the check is named")
        self.assertEqual([], self.site.log.moves(since))
        self.assertFalse((state / "stops").exists())

        os.kill(int((state / "pid").read_text()), signal.SIGKILL)
        self.eventually((state / "stops").exists, "the service has failed")
