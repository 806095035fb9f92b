"""One PostgreSQL server without a cluster manager."""

from harness.postgresql_site import VIP, PostgresqlSite


class PlainSite:
    def __init__(self) -> None:
        self.site = PostgresqlSite(("a",))
        self.remove, self.network, self.cgroups = self.site.remove, self.site.network, self.site.cgroups

    def install(self) -> None:
        """The server has the address that is virtual elsewhere."""
        site = self.site
        site.execute("a", "ip", "address", "add", f"{VIP}/24", "dev", "lan")
        with (site["a"].folder / "postgresql/etc" / site.version / "main/pg_hba.conf").open("a") as rules:
            rules.write("host all all samenet scram-sha-256\n")
        site.execute("a", "pg_conftool", "set", "listen_addresses", "*")
        site.execute("a", "pg_ctlcluster", site.version, "main", "start")
        site.create_application("a")

    def await_replicating(self) -> str:
        return "a"
