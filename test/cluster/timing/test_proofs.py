"""A holder that is known to be down: nobody waits for time to say so."""

import signal
import uuid

from harness.machines import now
from store_case import StoreCase

# Others beside it make a lease lapse that is to hold: see test/side_by_side.py.
ALONE = True


class ProofTest(StoreCase):
    def tearDown(self):
        super().tearDown()
        self.site.start()
        self.eventually(lambda: self.site["a"].koi("maintenance", "off").returncode == 0, "maintenance ends")

    def die_in_maintenance(self):
        """The master loses power while time ends no lease. Returns its name and when it was over."""
        master = self.settle()
        other = self.site.others(master)[0]
        self.obeyed(other, "maintenance", "on")
        self.site[master].kill()
        self.obeyed(other, "maintenance", "off")
        begin = now()
        self.assert_nothing_moves(begin, 2)
        return master, other, begin

    def test_a_person_says_that_a_master_will_never_come_back(self):
        master, other, begin = self.die_in_maintenance()
        self.assertIn(f"koi confirm-dead {master}", " ".join(other.koi("status").stdout.split()))  # folded
        words = ("confirm-dead", master, "--reason", "it burnt")
        asked = other.koi(*words)
        self.assertEqual(2, asked.returncode)
        self.assertIn("--yes", asked.stdout)
        self.assertEqual(2, other.koi("confirm-dead", master, "--yes").returncode)
        self.assertIn("is free", self.obeyed(other, *words, "--yes"))
        self.promoted(begin, other_than=master)
        self.assert_proof(other, f"root on {other.name} confirmed that it is permanently down: it burnt")

    def test_no_person_is_believed_that_says_it_of_a_node_that_is_heard(self):
        master = self.settle()
        begin = now()
        said = self.site[master].koi("confirm-dead", master, "--yes", "--reason", "a mistake")
        self.assertEqual(1, said.returncode)
        self.assertIn("was heard", said.stdout)
        self.assertEqual([], self.site.log.moves(begin))

    def test_a_machine_that_boots_says_by_that_that_it_is_not_master_any_more(self):
        master, other, begin = self.die_in_maintenance()
        (self.site[master].folder / "boot_id").write_text(f"{uuid.uuid4()}\n", encoding="ascii")
        self.site[master].order("demote", "takes 0.5")  # what it cleans up first is not waited for
        self.site[master].start()
        self.promoted(begin)
        self.assert_proof(other, "its machine has rebooted")
        self.settle()
        self.assertIsNotNone(self.site.log.first("end", "stop", master, begin), "it cleans up all the same")
        self.site[master].order("demote", None)

    def test_a_daemon_that_begins_anew_cleans_up_and_says_so(self):
        master, other, begin = self.die_in_maintenance()
        self.site[master].start()
        promoted = self.promoted(begin)
        cleaned = self.site.log.first("end", "stop", master, begin)
        self.assertIsNotNone(cleaned, "what was left is taken down first")
        self.assertGreater(promoted.seconds, cleaned.seconds)
        self.assert_proof(other, "its daemon has restarted")

    def test_a_killed_daemon_is_known_to_be_gone_by_its_guards(self):
        master = self.settle()
        begin = now()
        self.site[master].kill_daemon()
        self.promoted(begin, other_than=master)
        self.assert_proof(self.site.others(master)[0], "its guards demoted it")

    def test_the_guards_of_a_daemon_that_stands_still_say_that_it_was_them(self):
        master, leader = self.settle_with(master_leads=False)
        begin = now()
        self.site[master].process.send_signal(signal.SIGSTOP)
        try:
            self.promoted(begin, other_than=master)
            self.assert_proof(self.site[leader], "its guards demoted it")
        finally:
            self.site[master].process.send_signal(signal.SIGCONT)

    def test_a_daemon_that_stops_cleanly_says_so(self):
        master, begin = self.settle(), now()
        self.site[master].terminate()
        self.assertEqual(0, self.site[master].exit_code())
        self.promoted(begin, other_than=master)
        self.assert_proof(self.site.others(master)[0], "its daemon stops cleanly")
