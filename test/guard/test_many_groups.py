"""Guards and launcher with a group in every cell."""

import resource
import struct

from board import BASE, CONFIRMED, MILLI, PROMOTED, command, epoch_body, frame, words
from case import EPOCH, FAR, Armed, GuardCase, lives

CELLS = range(1, 256)


class ManyGroupsTest(Armed):
    sanitized = False  # a sanitized process forks too slowly for a thousand scripts

    def arm_all(self):
        """Each group has a process in its promoted tree; returns their pids."""
        self.board.set("k", 2000 * MILLI)
        for n in CELLS:
            demote = command("D", 0, words(self.folder, "/bin/mkdir", f"demoted-{n}"))
            self.hand_over(demote, *self.tickets(b"%d" % n), number=n)
            cell = self.board.cell(n)
            cell.fill(f"g{n}", EPOCH, soft=FAR, hard=FAR, cut=2 * FAR, w=FAR, retry=FAR, **{"class": 1})
            cell.renew()
        for guard in ("guard0", "guard1"):
            self.send(guard, *(frame("A", n, epoch_body(EPOCH)) for n in CELLS))
            self.eventually(lambda g=guard: len(self.said(g, "A")) == len(CELLS), "all are armed")
        for n in CELLS:
            where = struct.pack(">IIQ", n, PROMOTED, EPOCH)
            self.send("launcher", frame("J", n, where + words(self.folder, "/bin/sleep", "1000")))
        pids = {n: self.begun(n) for n in CELLS}
        self.eventually(lambda: all(map(is_sleep, pids.values())), "all are promoted")
        return pids

    def confirmed_with_tickets(self, cells):
        missing = {b"%d" % n for n in cells}

        def arrived():
            missing.difference_update(self.received())
            return not missing

        self.eventually(arrived, "every group's ticket arrives")
        self.assertEqual({CONFIRMED}, {self.board.cell(n).get("phase") for n in cells})
        self.assertEqual({f"demoted-{n}" for n in cells}, {p.name for p in self.folder.glob("demoted-*")})

    def test_all_are_demoted_when_the_daemon_dies(self):
        pids = self.arm_all()
        self.daemon.kill()
        self.confirmed_with_tickets(CELLS)
        self.assertFalse(any(map(lives, pids.values())))

    def test_a_cut_of_many_spares_the_others(self):
        pids = self.arm_all()
        cut = CELLS[::2]
        self.send("guard0", *(frame("C", n, epoch_body(EPOCH)) for n in cut))
        self.confirmed_with_tickets(cut)
        self.assertEqual([n for n in CELLS if n not in cut], [n for n in CELLS if lives(pids[n])])


class ManyGroupsWithoutCgroupsTest(ManyGroupsTest):
    cgroup = "off"


class ReservedLaunchesTest(GuardCase):
    def test_a_demotion_begins_though_other_scripts_fill_the_table(self):
        self.begin_guard(0)
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.prlimit(self.daemon.pid, resource.RLIMIT_NOFILE, (48, hard))  # 16 places, 4 reserved
        self.daemon.begin("launcher", self.binary, "launcher", self.folder)
        self.cell.fill("shop", EPOCH)
        for number in range(1, 14):
            self.launch(number, BASE, EPOCH, "/bin/sleep", "1000")
        self.assertIn("cannot keep track of more scripts", self.ending(13)[2])
        where = struct.pack(">IIQ", 1, BASE, EPOCH)
        self.send("launcher", frame("j", 14, where + words(self.folder, "/bin/true")))
        self.assertEqual((0, 0, ""), self.ending(14))
        self.assertEqual([], self.said("launcher", "E", 12))


def is_sleep(pid):
    with open(f"/proc/{pid}/comm", encoding="ascii") as name:
        return name.read() == "sleep\n"
