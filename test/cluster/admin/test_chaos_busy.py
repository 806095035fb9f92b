"""The oracle of bin/chaos --admin --busy: which clones were needed, and how it reads a data directory."""

import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

from chaos.admin import checks
from chaos.admin.clone_watch import CONTROL, PAGE_HEADER, read_wal
from chaos.admin.clones import CLONE, REWIND, Checkpoint, Copy, Verdict, Wal, judge

SIZE = 100


def wal(first: int, last: int, *switches: tuple[int, int], timeline: int = 0) -> Wal:
    """The segments from `first` to `last`, each on the timeline that has its end."""
    newest = timeline or len(switches) + 1
    owners = {
        n: next((t for t, end in switches if (n + 1) * SIZE <= end), newest) for n in range(first, last + 1)
    }
    return Wal(7, switches, frozenset((owner, n) for n, owner in owners.items()), SIZE)


# Timeline 1 has ended in segment 20. The former master went on to segment 21, and wrote a checkpoint there.
FORK = (1, 2050)
MASTER, FORMER = wal(15, 30, FORK), wal(10, 21)
CHECKPOINTS = (
    Checkpoint(1, 900, 800),
    Checkpoint(1, 1800, 1200),
    Checkpoint(1, 2150, 2100),
    Checkpoint(2, 2060, 2050),
)


def verdict(own: Wal | None, master: Wal = MASTER, *earlier: Copy) -> Verdict:
    return judge(Copy(CLONE, 1, own, master), earlier, CHECKPOINTS, 17)


class CloneTest(unittest.TestCase):
    def test_a_node_without_this_database_is_cloned(self) -> None:
        self.assertEqual(Verdict.NO_DATA, verdict(None))
        self.assertEqual(Verdict.NO_DATA, verdict(replace(FORMER, system=8)))

    def test_a_standby_is_cloned_only_if_the_master_lacks_its_last_segment(self) -> None:
        for master in (MASTER, wal(15, 30)):
            self.assertEqual(Verdict.COULD_FOLLOW, verdict(wal(5, 15), master))
            self.assertEqual(Verdict.MASTER_LACKS_WAL, verdict(wal(5, 14), master))

    def test_a_hole_in_the_masters_wal_counts(self) -> None:
        master = replace(MASTER, files=MASTER.files - {(2, 25)})
        self.assertEqual(Verdict.MASTER_LACKS_WAL, verdict(FORMER, master))

    def test_a_former_master_is_rewound_while_the_master_has_the_fork(self) -> None:
        self.assertEqual(Verdict.COULD_REWIND, verdict(FORMER, wal(20, 30, FORK)))
        self.assertEqual(Verdict.MASTER_LACKS_WAL, verdict(FORMER, wal(21, 30, FORK)))

    def test_a_rewind_needs_the_wal_from_the_last_checkpoint_before_the_fork(self) -> None:
        self.assertEqual(Verdict.COULD_REWIND, verdict(wal(12, 21)))
        self.assertEqual(Verdict.NO_COMMON_CHECKPOINT, verdict(wal(13, 21)))

    def test_histories_part_at_their_first_difference(self) -> None:
        self.assertEqual(2050, wal(10, 30, FORK, (2, 2500)).fork(wal(10, 30, FORK, timeline=4)))
        self.assertEqual(2020, wal(10, 30, (1, 2020)).fork(MASTER))
        self.assertEqual(2500, wal(10, 26, FORK).fork(wal(10, 30, FORK, (2, 2500))))

    def test_version_15_needs_a_checkpoint_on_the_nodes_own_timeline(self) -> None:
        clone = Copy(CLONE, 1, wal(10, 21, (1, 2020), timeline=3), MASTER)
        self.assertEqual(Verdict.NO_OWN_CHECKPOINT, judge(clone, [], CHECKPOINTS, 15))
        self.assertEqual(Verdict.COULD_REWIND, judge(clone, [], CHECKPOINTS, 16))

    def test_a_clone_after_a_rewind_is_judged_by_the_files_from_before(self) -> None:
        self.assertEqual(Verdict.COULD_REWIND, verdict(None, MASTER, Copy(REWIND, 1, FORMER, MASTER)))

    def test_a_loss_of_power_or_a_failover_excuses_another_copy(self) -> None:
        for program in (REWIND, CLONE):
            for earlier in (Copy(program, 0, FORMER, MASTER), Copy(program, 1, FORMER, wal(10, 20))):
                self.assertEqual(Verdict.INTERRUPTED, verdict(FORMER, MASTER, earlier))

    def test_an_order_excuses_one_clone(self) -> None:
        ordered = Copy(CLONE, 1, MASTER, MASTER, ordered=True)
        self.assertEqual(Verdict.ORDERED, judge(ordered, [], CHECKPOINTS, 17))
        self.assertEqual(Verdict.AGAIN, judge(ordered, [ordered], CHECKPOINTS, 17))

    def test_a_second_clone_is_a_violation_although_the_wal_is_gone(self) -> None:
        self.assertEqual(Verdict.AGAIN, verdict(wal(5, 14), MASTER, Copy(CLONE, 1, None, MASTER)))

    def test_only_needless_and_repeated_clones_are_violations(self) -> None:
        violations = {each for each in Verdict if each.is_violation}
        self.assertEqual({Verdict.AGAIN, Verdict.COULD_FOLLOW, Verdict.COULD_REWIND}, violations)


class DataDirectoryTest(unittest.TestCase):
    def test_recycled_and_empty_segments_do_not_count(self) -> None:
        data = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.assertIsNone(read_wal(data))
        megabyte = 2**20
        files = {
            "global/pg_control": CONTROL.pack(7, 0, 0, 1),
            "pg_wal/00000002.history": b"1\t1/100028\tno recovery target specified\n# promoted\n",
            "pg_wal/000000010000000100000000": PAGE_HEADER.pack(4096 * megabyte, 7, megabyte),
            "pg_wal/000000020000000100000001": PAGE_HEADER.pack(4097 * megabyte, 7, megabyte),
            "pg_wal/000000020000000100000002": PAGE_HEADER.pack(4000 * megabyte, 7, megabyte),
            "pg_wal/000000020000000100000003": bytes(100),
        }
        for name, content in files.items():
            (data / name).parent.mkdir(exist_ok=True)
            (data / name).write_bytes(content)
        expected = Wal(7, ((1, 0x1_0010_0028),), frozenset({(1, 4096), (2, 4097)}), megabyte)
        self.assertEqual(expected, read_wal(data))


class AccountsTest(unittest.TestCase):
    def test_each_node_has_the_balances_that_its_payments_give_and_the_same_as_the_others(self) -> None:
        self.assertIsNone(checks.unbalanced_accounts({"a": (5, 5, 9), "b": (5, 5, 9)}))
        self.assertIn("on b", str(checks.unbalanced_accounts({"a": (5, 5, 9), "b": (5, 6, 9)})))
        self.assertIn("differ", str(checks.unbalanced_accounts({"a": (5, 5, 9), "b": (5, 5, 8)})))
