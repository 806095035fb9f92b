"""Three members of the installed etcd for a test: on loopback, or in namespaces on a site's switch.

    etcd = EtcdSite(network=site.network, tls=True, auth=True)  # without network: on loopback
    addClassCleanup(etcd.remove)
    etcd.start()
    machine.configure(text + etcd.section())

A member has kill, pause and resume. `etcd.start()` brings all back. In a network the members are the machines
etcd1 to etcd3, so `network.unplug("etcd1", "lan")` and `network.part("a", "etcd1", "lan")` cut them.
"""

import atexit
import json
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.machines import demo

# isort: split
from harness.etcd_members import EtcdCluster, Member, missing_programs, on_loopback

PREFIX = "/koi/"
USER, PASSWORD = "koi", "etcd-test-password"


def lacking(tls=False):
    """Why etcd cannot run here; None if it can."""
    return missing_programs() or ("openssl is missing" if tls and not shutil.which("openssl") else None)


class Authority:
    """A certificate authority in a folder, and the certificates that it signs."""

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir(mode=0o700)
        self.certificate, self.key = self._create("ca")

    def _create(self, name, *options, rsa=False):
        certificate, key = self.folder / f"{name}.crt", self.folder / f"{name}.key"
        kind = ["rsa:2048"] if rsa else ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        command = ["openssl", "req", "-x509", "-newkey", *kind, "-nodes", "-days", "2"]
        command += ["-subj", f"/CN={name}", "-out", certificate, "-keyout", key, *options]
        subprocess.run(command, check=True, capture_output=True)
        return certificate, key

    def sign(self, name, addresses=(), rsa=False):
        """Returns the files of a new certificate and its key."""
        options = ["-CA", self.certificate, "-CAkey", self.key, "-addext", "basicConstraints=CA:FALSE"]
        if addresses:
            options += ["-addext", "subjectAltName=" + ",".join(f"IP:{address}" for address in addresses)]
        return self._create(name, *options, rsa=rsa)


class EtcdSite(EtcdCluster):
    """
    network: a Network; the members get SUBNET.101 to .103 on its switch.
    tls: https, and clients need a certificate.
    auth: the user USER may read and write below PREFIX, and nothing else.
    options: further flags of etcd, as quota_backend_bytes=2**22, max_request_bytes=65536, max_txn_ops=8.
    """

    def __init__(self, network=None, switch="lan", subnet="10.9.0", tls=False, auth=False, **options):
        self.folder = Path(tempfile.mkdtemp(prefix="koi-etcd-"))
        scheme = "https" if tls else "http"
        if network is None:
            addresses = ["127.0.0.1"]
            members = on_loopback(self.folder, scheme=scheme)
        else:
            addresses = [f"{subnet}.{101 + n}" for n in range(3)]
            members = [
                self._connected(network, switch, f"etcd{n}", address, scheme)
                for n, address in enumerate(addresses, 1)
            ]
        super().__init__(members, {"KOI_DEMO": str(self.folder)})
        atexit.register(self.remove)
        self.flags = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        self.settings = {"backend": "etcd", "endpoints": self.endpoints, "prefix": PREFIX}
        self._needs_users = auth
        if tls:
            self._use_tls(addresses)
        if auth:
            self.flags.append("--bcrypt-cost=4")  # on a busy machine the default outlasts a request
            file = self.folder / "password"
            file.write_text(PASSWORD + "\n")
            self.settings |= {"user": USER, "password_file": file}

    def _connected(self, network, switch, name, address, scheme):
        network.connect(name, switch, f"{address}/24")
        enter = ["nsenter", f"--net=/run/netns/{network.machine(name)}"]
        return Member(name, self.folder / name, f"{scheme}://{address}:2379", f"http://{address}:2380", enter)

    def _use_tls(self, addresses):
        self.authority = Authority(self.folder / "tls")
        ca = self.authority.certificate
        certificate, key = self.authority.sign("member", addresses)
        self.flags += [f"--cert-file={certificate}", f"--key-file={key}", f"--trusted-ca-file={ca}"]
        self.flags.append("--client-cert-auth")
        certificate, key = self.authority.sign("client")
        self.client_flags += [f"--cacert={ca}", f"--cert={certificate}", f"--key={key}"]
        self.settings |= {"tls_ca": ca, "tls_cert": certificate, "tls_key": key}

    def section(self, **changes):
        """Section store of koi.conf. A change to None leaves the key out."""
        keys = self.settings | changes
        return "store {\n" + "".join(f'  {k} "{v}"\n' for k, v in keys.items() if v is not None) + "}\n"

    def start(self):
        super().start()
        if self._needs_users:
            self._needs_users = False
            self._add_users()

    def _add_users(self):
        self.ctl("user", "add", f"root:root-{PASSWORD}")
        self.ctl("user", "add", f"{USER}:{PASSWORD}")
        self.ctl("role", "add", USER)
        self.ctl("role", "grant-permission", USER, "--prefix", "readwrite", PREFIX)
        self.ctl("user", "grant-role", USER, USER)
        self.ctl("auth", "enable")
        self.client_flags.append(f"--user=root:root-{PASSWORD}")

    def keys(self, prefix=PREFIX):
        return self.ctl("get", "--prefix", "--keys-only", prefix).split()

    def revision(self):
        return json.loads(self.ctl("get", "/", "--write-out=json"))["header"]["revision"]

    def compact(self):
        """Drops all history."""
        self.ctl("put", "/other/compaction", "x")  # etcd refuses to compact a revision twice
        self.ctl("compact", "--physical", str(self.revision()))

    def fill(self):
        """Writes beside koi's prefix until etcd raises its space alarm. Needs a small quota_backend_bytes."""
        leader = self.leader()
        for number in range(1000):
            done = self.run_ctl(leader, "put", f"/other/ballast/{number}", "x" * 120_000)
            if "database space exceeded" in done.stderr:
                return
        raise demo.Failure(f"etcd's quota is not reached: {done.stderr}")

    def free(self):
        """What an administrator does about a full quota."""
        self.ctl("del", "--prefix", "/other/ballast/")
        self.ctl("compact", "--physical", str(self.revision()))
        self.ctl("defrag", "--cluster")
        self.ctl("alarm", "disarm")

    def snapshot(self):
        """Returns the file."""
        file = Path(tempfile.mkdtemp(dir=self.folder)) / "snapshot.db"
        self.ctl("snapshot", "save", str(file))
        return file

    def restore(self, snapshot):
        """Kills all members, and starts them again from the snapshot."""
        self.kill()
        for member in self.members:
            shutil.rmtree(member.data)
            done = self.run_ctl(member, "snapshot", "restore", str(snapshot), *self.identity(member))
            if done.returncode != 0:
                raise demo.Failure(f"the restore of {member.name} failed: {done.stderr}")
        self.start()

    def remove(self):
        atexit.unregister(self.remove)
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)
