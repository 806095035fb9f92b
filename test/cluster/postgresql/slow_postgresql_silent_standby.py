"""A standby that stops reading, as after a loss of power, while its master writes much WAL."""

import os
import signal

from postgresql_scripts import ScriptsCase


class SilentStandbyTest(ScriptsCase):
    def test_a_checkpoint_gives_up_its_slot_although_the_sender_cannot_send(self) -> None:
        a, b = self.a, self.b
        self.form(b)
        a.sync()
        # The checkpoint must come before the sender's own time-out.
        a.alter_system("wal_sender_timeout='10min'", "wal_keep_size=0", "max_slot_wal_keep_size='16MB'")
        receiver = b.child("walreceiver")
        os.kill(receiver, signal.SIGSTOP)
        self.addCleanup(os.kill, receiver, signal.SIGCONT)
        a.sql("SELECT pg_logical_emit_message(true, 'x', repeat('x', 1 << 20)) FROM generate_series(1, 80)")
        a.sql("SET statement_timeout = '90s'; CHECKPOINT")
        self.assertEqual("lost", a.sql("SELECT wal_status FROM pg_replication_slots"))
