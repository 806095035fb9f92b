"""The master, the leader and a standby lose their power in each step of a major upgrade."""

from upgrade_case import UpgradeCase


class Faults:
    """Each upgrade that is not taken back uses up one of the versions 16 to 18."""

    step: int

    def victim(self, role):
        """The leader is never the master, so that each fault is one of its own."""
        master = self.await_replicating()
        leader, standby = (name for name in self.names if name != master)
        if self.view()["leader"] != leader:
            self.obeyed(self.site[master], "member", "transfer", leader)
            self.eventually(lambda: self.view()["leader"] == leader, f"{leader} leads")
        return {"master": master, "leader": leader, "standby": standby}[role]

    def begin(self, version):
        words = ("replica", *self.upgrade_words(version), "--yes", "--no-wait")
        done = self.site["a"].run("koi", *words, seconds=1200)
        self.assertEqual(0, done.returncode, done.stdout)

    def test_power_cuts(self):
        for role in ("master", "leader", "standby"):
            victim, before = self.victim(role), self.version()
            self.begin(before + 1)
            self.await_step(self.step)
            self.site.power_off(victim)
            rows = len(self.site.writer.acknowledged)

            def serves_or_waits(victim=victim, rows=rows):
                if len(self.site.writer.acknowledged) > rows + 20 and not self.is_rolling():
                    return "serves"
                waits = self.group()["master"] is None and any(
                    "has no master" in text and f"{victim} is not heard" in text
                    for text in self.problems().splitlines()
                )
                return waits and "waits"

            meanwhile = self.eventually(serves_or_waits, f"the group serves, or waits for {victim}", 300)
            self.site.power_on()
            state = self.await_end()
            self.await_replicating()
            print(f"step {self.step}, {role}: {meanwhile}, {state}, {self.rollout().get('failure')}")
            self.assertEqual(before + (state != "taken-back"), self.version())
            self.assert_no_row_lost()


class PrepareTest(Faults, UpgradeCase):
    step = 0


class StopTest(Faults, UpgradeCase):
    step = 1


class ConvertTest(Faults, UpgradeCase):
    step = 2


class PromoteTest(Faults, UpgradeCase):
    step = 3


class FinishTest(Faults, UpgradeCase):
    step = 4
