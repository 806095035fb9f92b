"""A control script's `fence` is called only after an owner was lost, and until a successor has started."""

from harness.case import LONG_LEASE, ClusterCase, configuration

SCRIPT = """\
#!/bin/sh
timeout=3
stop_timeout=1
pace=0.2
note() { echo "$(hostname) $1" >>"$KOI_DEMO/calls"; }
case $1 in
  echo) eval "echo \\$$2" ;;
  start) note start && touch /run/koi/up ;;
  stop) rm -f /run/koi/up ;;
  status) test -e /run/koi/up ;;
  fence) note fence && test -e "$KOI_DEMO/fence-works" ;;
esac
"""


class PackageFenceTest(ClusterCase):
    """e keeps the store; p, q and r run the package."""

    names = ("e", "p", "q", "r")

    @classmethod
    def build(cls):
        transport = "10.9.0.1, 10.9.0.2, 10.9.0.3, 10.9.0.4"
        for number, name in enumerate(cls.names, 1):
            cls.site.network.connect(name, "lan", f"10.9.0.{number}/24")
            role = "runner false" if name == "e" else "runner true\n  elector false"
            cls.site[name].configure(configuration(transport, role, "electors e", LONG_LEASE))
            script = cls.site[name].folder / "etc/packages/pkg"
            script.parent.mkdir(parents=True, exist_ok=True)
            script.write_text(SCRIPT, encoding="ascii")
            script.chmod(0o755)

    def order(self, name, verb):
        answer = self.site[name].ask(f"package {verb}", 60, group="pkg")
        self.assertEqual(0, answer["code"], answer)

    def calls(self):
        file = self.site.folder / "calls"
        return file.read_text(encoding="ascii").splitlines() if file.exists() else []

    def await_owner(self, *owners):
        def runs():
            view = (self.site["e"].ask("package status", group="pkg") or {}).get("packages")
            package = view["packages"][0] if view else {"state": None}
            return package["state"] == "running" and package["owner"] in owners and package["owner"]

        return self.eventually(runs, f"it runs on one of {owners}")

    def test_fence_follows_a_lost_owner_only(self):
        self.site.start()
        for name in "pqr":
            self.eventually(lambda n=name: (self.site[n].status() or {}).get("leader"), "a leader is known")
        self.order("q", "init")
        self.order("q", "run")
        self.await_owner("q")
        self.order("p", "run")
        self.order("q", "stop")
        self.await_owner("p")
        self.assertEqual(["q start", "p start"], self.calls())

        self.order("q", "run")
        self.order("r", "run")
        self.site.network.unplug("p", "lan")
        self.eventually(lambda: {"q fence", "r fence"} <= set(self.calls()), "both successors try to fence")
        self.assertEqual({"q fence", "r fence"}, set(self.calls()[2:]))

        (self.site.folder / "fence-works").touch()
        self.order("q", "run")
        owner = self.await_owner("q", "r")
        self.assertEqual([f"{owner} fence", f"{owner} start"], self.calls()[-2:])

        before = self.calls()
        other = "r" if owner == "q" else "q"
        self.order(other, "run")
        self.order(owner, "stop")
        self.await_owner(other)
        self.assertEqual([*before, f"{other} start"], self.calls())
