"""Running units and persistent timers come under koi, on Debian 13 machines with systemd."""

from harness import debian
from harness.container import Container
from harness.debian import eventually
from slow_unit_blocks import INSTALL, BlocksCase, succeeds, write

ALONE = True

SERVICE = "[Service]\nExecStartPre=test -e /etc/%N.conf\nExecStart=sleep infinity\n" + INSTALL
UNITS = {
    "crm.service": SERVICE,
    "mail.service": SERVICE,
    "late.service": "[Service]\nExecStart=sh -c 'sleep 8; exit 1'\n",
    "restarted.service": "[Service]\nExecStart=sh -c 'sleep 12; exit 1'\nRestart=always\nRestartSec=0\n",
    "invoices.service": "[Service]\nType=oneshot\nExecStart=sh -c 'echo run >>/run/ran/invoices'\n",
    "invoices.timer": "[Timer]\nOnCalendar=yearly\nAccuracySec=1ms\nPersistent=true\n",
}
CRM = "service crm { template systemd  unit crm.service  status_interval 1s }\n"
MAIL = CRM.replace("crm", "mail")
BROKEN = 'service broken { priority 90  role master  script start { text "#!/bin/sh\\nexit 1\\n" } }\n'
BROKEN = BROKEN.replace("script start", 'script impact { text "#!/bin/sh\\n" } script start')
# No periodic check comes in time, so only the move itself can carry a run.
TIMER = "service invoices { template systemd  unit invoices.timer  status_interval 1h }\n"
STAMP = "/var/lib/systemd/timers/stamp-invoices.timer"


def jobs(*services: str) -> str:
    return "group jobs {\n" + "".join(services) + "}\n"


class TakeoverTest(BlocksCase):
    def test_units_stay_or_return_and_a_timer_runs_once(self) -> None:
        a, b, c = (self.new_node(name, debian.minimal_root(13), debian.deb()) for name in "abc")
        for machine in (a, b, c):
            for name, text in UNITS.items():
                write(machine, f"/etc/systemd/system/{name}", text)
        self.form_cluster(a, b, c)
        self.check_first_master(a, b)
        self.check_existing_master(a, b, c)
        self.check_timer(a, b, c)

    def test_another_unit_that_crashes_after_its_first_checks_is_taken_back(self) -> None:
        a, b = (self.new_node(name, debian.minimal_root(13), debian.deb()) for name in "ab")
        for machine in (a, b):
            for name, text in UNITS.items():
                write(machine, f"/etc/systemd/system/{name}", text)
            machine.run("touch /etc/crm.conf /etc/mail.conf")
        self.form_cluster(a, b)
        self.apply(a, jobs(CRM))
        for unit in ("late.service", "restarted.service"):
            self.fail_to_apply(a, jobs(CRM.replace("crm.service", unit)))
            eventually(lambda: self.running("crm"), "the former unit runs again")
        write(a, "/root/cluster.conf", jobs(CRM.replace("crm.service", "mail.service")))
        self.assertIn("is watched on its master for 30 s", a.run("koi apply cluster.conf --yes"))
        self.assertEqual((0, 1), (len(self.running("crm")), len(self.running("mail"))))

    def running(self, unit: str) -> str:
        return "".join(m.name for m in self.machines.values() if succeeds(m, f"systemctl is-active {unit}"))

    def runs(self) -> str:
        """A node's name for each run of the job on it."""
        count = "touch /run/ran/invoices; wc -l </run/ran/invoices"
        return "".join(machine.name * int(machine.run(count)) for machine in self.machines.values())

    def fail_to_apply(self, machine: Container, definition: str) -> str:
        write(machine, "/root/cluster.conf", definition)
        done = machine.attempt("koi apply cluster.conf --yes")
        print(done.stdout)
        self.assertEqual(1, done.returncode)
        return done.stdout

    def move(self, to: Container) -> None:
        eventually(lambda: succeeds(to, f"koi move jobs {to.name}"), f"{to.name} is master")

    def check_first_master(self, a: Container, b: Container) -> None:
        b.run("touch /etc/crm.conf && systemctl enable --now crm")
        write(a, "/etc/systemd/system/crm.service.d/path.conf", "[Service]\nExecStart=\nExecStart=/opt/crm\n")
        a.run("systemctl daemon-reload")
        for definition in (CRM + BROKEN, jobs(CRM, BROKEN)):
            said = self.fail_to_apply(a, definition)
            self.assertIn("on a: crm.service cannot start without /opt/crm", said)
            self.assertIn("its script impact runs only with `impact_timeout`", said)
            self.assertIn("crm.service runs on b again", said)
            self.await_blocked(b)
            self.assertEqual("b", self.running("crm"))
            self.assertEqual("enabled", b.run("systemctl is-enabled crm").strip())
        self.assertIn("crm.service restarts on b", self.apply(a, jobs("prefer a\n", CRM)))
        self.assertEqual("b", self.running("crm"))

    def check_existing_master(self, a: Container, b: Container, c: Container) -> None:
        c.run("touch /etc/mail.conf && systemctl start mail")
        said = self.fail_to_apply(a, jobs(CRM, MAIL))
        self.assertIn("mail.service stops on c", said)
        self.assertIn("mail.service runs on c again", said)
        c.run("touch /etc/crm.conf; koi recover")
        self.move(c)
        self.move(b)
        self.assertEqual("c", self.running("mail"), "a demotion has stopped a unit that koi has given back")
        self.move(c)
        self.assertIn("mail.service restarts on c", self.apply(a, jobs(CRM, MAIL)))
        self.assertEqual(("c", "c"), (self.running("crm"), self.running("mail")))

    def check_timer(self, a: Container, b: Container, c: Container) -> None:
        """b and c are no electors, so they need not hear each other."""
        old = f"mkdir -p /var/lib/systemd/timers && touch -d 2001-06-01 {STAMP}"
        never = "[Timer]\nOnCalendar=\nOnCalendar=2190-01-01\n"
        write(c, "/etc/systemd/system/invoices.timer.d/never.conf", never)
        c.run(f"{old} && systemctl daemon-reload")
        self.apply(a, jobs(CRM, TIMER))
        self.assertEqual(("c", ""), (self.running("invoices.timer"), self.runs()))
        self.move(b)
        eventually(lambda: self.runs() == "b", "the new master makes up for the run that is due")
        c.run("rm /etc/systemd/system/invoices.timer.d/never.conf && systemctl daemon-reload")
        self.move(c)
        last = "systemctl show -P LastTriggerUSec --timestamp=us invoices.timer"
        self.assertEqual(b.run(f"date -r {STAMP} +%s.%N"), c.run(f"date -r {STAMP} +%s.%N"))
        self.assertIn(b.run(f"date -r {STAMP} '+%F %T'").strip(), c.run(last))
        self.assertEqual("b", self.runs())
        self.assertNotIn("would interrupt", a.run("koi simulate --move jobs b -o json"))
        write(c, "/etc/systemd/system/invoices.service.d/long.conf", "[Service]\nExecStart=sleep 600\n")
        c.run("systemctl daemon-reload && systemctl start --no-block invoices.service")
        self.assertIn("would interrupt the running job invoices.service", a.run("koi move jobs b 2>&1"))
