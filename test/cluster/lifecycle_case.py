"""What the tests of a cluster's life share: machines that begin empty, and are set up by init and join."""

import re
import signal

from harness.case import LONG_LEASE
from store_case import StoreCase

CONF = ("-f", "/etc/koi/koi.conf")


class LifecycleCase(StoreCase):
    """Machines on one switch, without any configuration. A subclass has one test, which uses them up."""

    @classmethod
    def build(cls):
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            cls.site[name].service("1-witness")

    def found(self):
        """a begins a cluster. Returns the tokens that init printed."""
        said = self.obeyed(self.site["a"], "init", *CONF)
        self.assertIn("this node is a at 10.9.0.1:42012", said)
        self.assertIn("only two machines", said)
        self.start("a")
        return re.findall(r"koi join (koi1-\S+)", said)

    def join(self, name, token, *options):
        self.obeyed(self.site[name], "join", token, *CONF, *options)
        self.start(name)

    def start(self, name):
        """With a lease that a busy machine does not miss."""
        machine = self.site[name]
        machine.configure(re.sub(r"(?s)time \{.*?\}\n", LONG_LEASE, machine.conf.read_text(encoding="ascii")))
        machine.start()

    def three(self):
        """a, b and c vote. Returns the master."""
        for name, token in zip("bc", self.found(), strict=True):
            self.join(name, token)
        self.whole("abc")
        return self.eventually(self.site.settled, "all are well")

    def token(self, name, *options):
        return self.obeyed(self.site[name], "join-token", *options).strip()

    def refused(self, name, words, cause, code=1):
        done = self.site[name].koi(*words)
        self.assertEqual(code, done.returncode, done.stdout)
        self.assertIn(cause, done.stdout)

    def stop(self, *names):
        for name in names:
            self.site[name].process.send_signal(signal.SIGTERM)
        for name in names:
            self.site[name].exit_code()

    def files(self, name):
        return sorted(file.name for file in (self.site[name].folder / "etc").iterdir())
