"""An S3 server: SeaweedFS from conda-forge, on a machine of a test's network, which has no way out."""

import json
import os
import subprocess
from pathlib import Path

from harness import conda
from harness.cluster import await_that
from harness.network import Network, run

ADDRESS = "10.9.0.200"
HOST = "s3.example.org"
BUCKET = "backups"
ACCESS_KEY, SECRET_KEY = "dummy-access", "dummy-secret-of-s3"


class SeaweedFs:
    """One bucket behind TLS. It keeps its objects when it is stopped and started on another network."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.certificate = folder / "s3.crt"
        self.process: subprocess.Popen[bytes] | None = None
        self.inside: tuple[str, ...] = ()
        conda.install(folder / "conda", "seaweedfs=4")
        (folder / "data").mkdir()
        request = ("openssl", "req", "-x509", "-noenc", "-days", "2", "-subj", f"/CN={HOST}")
        names = f"subjectAltName=DNS:{HOST},DNS:*.{HOST}"
        run(*request, "-addext", names, "-keyout", folder / "s3.key", "-out", self.certificate)
        identity = {
            "name": "koi",
            "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}],
            "actions": [f"{action}:{BUCKET}" for action in ("Read", "Write", "List")],
        }
        (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))

    @staticmethod
    def hosts() -> str:
        """The /etc/hosts of a client."""
        return f"127.0.0.1 localhost\n{ADDRESS} {HOST} {BUCKET}.{HOST}\n"

    def start(self, network: Network) -> None:
        network.connect("s3", "lan", f"{ADDRESS}/24")
        self.inside = ("ip", "netns", "exec", network.machine("s3"))
        options = {
            "dir": "data",
            "ip": "127.0.0.1",
            "master.telemetry": "false",
            "master.volumeSizeLimitMB": "256",
            "master.electionTimeout": "1s",
            "volume.max": "30",
            "volume.minFreeSpace": "0",
            "volume.preStopSeconds": "0",
            "s3": "true",
            "s3.config": "s3.json",
            "s3.ip.bind": ADDRESS,
            "s3.port.https": "443",
            "s3.port.iceberg": "0",
            "s3.domainName": HOST,
            "s3.cert.file": "s3.crt",
            "s3.key.file": "s3.key",
        }
        # It makes sockets with fixed names in /tmp.
        private = ("unshare", "-m", "sh", "-c", 'mount -t tmpfs none /tmp && exec "$@"', "sh")
        server = [f"{self.folder}/conda/bin/weed", "server", *(f"-{k}={v}" for k, v in options.items())]
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.folder),
            "AWS_EC2_METADATA_DISABLED": "true",
        }
        with open(self.folder / "weed.log", "ab") as log:
            self.process = subprocess.Popen(
                [*self.inside, *private, *server],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                cwd=self.folder,
                env=environment,
            )
        await_that(self.is_ready, 180, "SeaweedFS takes objects", 0.5)

    def is_ready(self) -> bool:
        assert self.process is not None and self.process.poll() is None, self.log()
        bucket = f"http://127.0.0.1:8888/buckets/{BUCKET}"
        secure = ("--cacert", str(self.certificate), "--resolve", f"{HOST}:443:{ADDRESS}")
        return all(
            subprocess.run(self.curl(*words), capture_output=True, check=False).returncode == 0
            for words in (
                ("-X", "PUT", "-d", "ready", f"{bucket}/ready"),
                (*secure, f"https://{HOST}/status"),
            )
        )

    def curl(self, *words: str) -> list[str]:
        return [*self.inside, "curl", "--noproxy", "*", "-sSf", "-m", "20", *words]

    def read(self, path: str) -> bytes:
        """An object of the bucket, as it is stored."""
        url = f"http://127.0.0.1:8888/buckets/{BUCKET}/{path}"
        return subprocess.run(self.curl(url), capture_output=True, check=True).stdout

    def log(self) -> str:
        return "\n".join((self.folder / "weed.log").read_text(errors="replace").splitlines()[-30:])

    def stop(self) -> None:
        if self.process is not None:
            self.process.terminate()
            try:
                self.process.wait(60)
            finally:
                self.process.kill()
                self.process = None
