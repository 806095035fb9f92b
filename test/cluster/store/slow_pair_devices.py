"""A fenced pair with a slow power switch, a pulled cable, and a switch that does not answer."""

from pair_case import PairCase

from harness.machines import demo


class SlowSwitch(PairCase):
    def test_with_the_defaults_a_partition_switches_only_the_standby_off(self):
        self.create_pair("fence")
        self.add_agents(delay=None)
        master, standby = self.await_ok()
        self.switch.seconds = 18
        with self.undisturbed(master):
            self.site.network.unplug(standby.name, "lan")
            demo.await_that(standby.ended, 90, "the standby is switched off", 0.5)
            self.advice(master, "continues without")
        self.assertEqual([standby.name], self.switch.requests)


class PulledCable(PairCase):
    def test_a_master_without_a_link_lets_the_standby_fence_first(self):
        self.create_pair("fence")
        self.add_agents()
        master, standby = self.await_ok()
        self.site.network.unplug(master.name, "lan")
        self.await_fence(master)
        self.assertEqual([master.name], self.switch.requests)
        self.await_master(standby)


class FailedDevice(PairCase):
    def test_status_names_a_device_that_does_not_answer_until_the_definition_is_corrected(self):
        self.create_pair("fence")
        a = self.site["a"]
        self.advice(a, "no usable agent")
        self.await_master(a)
        definition = self.site.folder / "cluster.conf"
        text = self.obeyed(a, "export", "--local") + self.switch.section("ab")
        definition.write_text(text.replace("power.sock", "missing.sock"))
        self.obeyed(a, "apply", str(definition), "--yes", "--settle", "200ms")
        for name in "ab":
            self.advice(a, f"The fence device of {name} fails its test: exit code 1: FileNotFoundError")
        self.assertEqual("DEGRADED", a.status()["verdict"])
        definition.write_text(text.replace("revision 0", "revision 1"))
        self.obeyed(a, "apply", str(definition), "--yes", "--settle", "200ms")
        self.await_ok()
        self.assertEqual([], self.switch.requests)
