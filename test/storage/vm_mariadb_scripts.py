"""Power cuts against `flush_relay_log false` (SAFETY Q10), with the scripts and without koinode.

The master 1 and the standby 2 share a guest, so they lose power at the same moment.
"""

import unittest

from harness.debian import ROOT
from harness.guests import Site

SLOW = True

SETTINGS = "[mariadbd]\ninnodb_log_file_size = 8M\ninnodb_buffer_pool_size = 32M\nskip_name_resolve\n"
ACT = """\
#!/bin/sh
n=$1; shift; cd /srv/service
exec setpriv --reuid mysql --regid mysql --clear-groups setsid -w env KOI_NODE=n$n LISTEN=127.0.0.1$n \\
  KOI_LIB=$(dirname /usr/lib/koi/lib/*/drivers) KOI_USER=mysql KOI_SERVICE=mariadb FLUSH_RELAY_LOG=false \\
  KOI_MASTER=n1 KOI_MASTER_ADDRESS=127.0.0.11 KOI_POSITION=final KOI_SYNC_REPLICAS=0 \\
  MARIADBD=/usr/sbin/mariadbd MARIADB_DATA=/srv/data$n MARIADB_CONFIG=/srv/my.cnf MARIADB_PORT=3306 "$@"
"""
WITH_STANDBY = "KOI_SYNC_STANDBYS=n2 KOI_SYNC_REPLICAS=1"


class UnflushedRelayLogTest(unittest.TestCase):
    def setUp(self):
        site = Site(packages="mariadb-server mariadb-backup")
        self.addCleanup(site.close)
        self.guest = guest = site.add("a")
        site.power_on()
        for file in (*ROOT.glob("templates/mariadb/*"), *ROOT.glob("templates/*.sh")):
            guest.write(f"/srv/service/{file.name}", file.read_bytes(), "755")
        guest.write("/srv/service/secrets/replication", "a secret of this test\n")
        guest.write("/srv/my.cnf", SETTINGS)
        guest.write("/usr/bin/act", ACT, "755")
        guest.run("""for name in start promote position follow sync; do ln -s service /srv/service/$name; done
            install -d -o mysql /srv/data1 /srv/data2
            act 1 KOI_MASTER= ./start; act 1 ./promote; act 2 ./start""")
        self.sql(1, "CREATE DATABASE app; CREATE TABLE app.written (id int AUTO_INCREMENT PRIMARY KEY)")

    def sql(self, node, statements):
        return self.guest.run(f"mariadb -S $(cat /srv/data{node}/.koi/socket) -Ne '{statements}'").strip()

    def position(self, node, kind="final"):
        return int(self.guest.run(f"act {node} KOI_POSITION={kind} ./position").splitlines()[-1])

    def beside_status(self, script, node):
        """As koi does, this checks the other node meanwhile, and repeats a script that has failed."""
        self.guest.run(f"""{{ {script} || {script}; }} &
            while kill -0 $! 2>/dev/null; do act {node} ./status >/dev/null || sleep 5; done; wait $!""")

    def commit_into_the_relay_log(self):
        self.guest.run("act 1 ./sync")  # `status` would not wait until an emulated driver has started.
        self.beside_status("act 2 ./follow", 1)
        self.beside_status(f"act 1 {WITH_STANDBY} ./sync", 2)
        self.guest.run("echo 0 >/proc/sys/vm/dirty_writeback_centisecs")
        self.sql(2, "STOP SLAVE SQL_THREAD")
        self.sql(1, "INSERT INTO app.written VALUES ();" * 20)
        return self.position(1, "monitor")

    def cut_power(self):
        self.guest.power_off()
        self.guest.power_on()

    def test_a_standby_counts_only_with_what_has_outlasted_the_cut(self):
        size = "cat /srv/data2/koi-relay.0* | tr -d '\\0' | wc -c"
        self.guest.run("sync")
        acknowledged = self.commit_into_the_relay_log()
        received = int(self.guest.run(size))
        self.cut_power()
        self.assertLess(int(self.guest.run(size)), received, "the power cut has lost nothing")
        self.guest.run("act 1 KOI_MASTER= ./start; act 2 KOI_MASTER= ./start")
        code, said = self.guest.attempt("act 2 ./position")
        self.assertEqual(1, code, said)
        self.assertIn("its machine crashed", said)
        self.assertGreaterEqual(self.position(1), acknowledged)

        # It counts again after it has followed, and its final position is on the disk.
        self.guest.run("act 1 ./promote")
        acknowledged = self.commit_into_the_relay_log()
        self.assertEqual(acknowledged, self.position(2))
        self.cut_power()
        self.guest.run("act 2 KOI_MASTER= ./start")
        self.assertEqual(acknowledged, self.position(2))
        self.guest.run("act 2 KOI_MASTER=n2 ./promote")
        self.assertEqual("40", self.sql(2, "SELECT COUNT(*) FROM app.written"))
