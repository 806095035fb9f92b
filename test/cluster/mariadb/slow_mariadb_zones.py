"""MariaDB in two routed zones with a witness in a third, under a client that writes through HAProxy."""

import shutil
import subprocess

from definition_case import DefinitionCase
from zone_scenarios import ZoneScenarios, page

from harness.mariadb_client import Writer
from harness.mariadb_site import missing_for_mariadb
from harness.zone_site import MariadbZones, mariadb_keys

ALONE = True


class Site(MariadbZones):
    def new_writer(self, **options):
        return Writer(["127.0.0.1:5000"], self.network.machine("client"), **options)


class MariadbZonesTest(ZoneScenarios, DefinitionCase):
    new_site = Site
    heading = "MariaDB"
    keys = staticmethod(mariadb_keys)

    @staticmethod
    def missing():
        return missing_for_mariadb() if shutil.which("haproxy") else "missing: haproxy"

    def start_client(self):
        _, _, configuration, function = page(self.heading)
        command = ["haproxy", "-db", "-q", "-f", self.file(configuration, "haproxy.cfg")]
        haproxy = subprocess.Popen(["ip", "netns", "exec", self.site.network.machine("client"), *command])
        self.addClassCleanup(haproxy.wait)
        self.addClassCleanup(haproxy.kill)
        return function
