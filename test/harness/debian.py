"""The packages under test, and Debian roots to install them in. The roots are cached in build/debian."""

import atexit
import contextlib
import fcntl
import functools
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = ROOT / "build/debian"
SUITES = {12: "bookworm", 13: "trixie"}
SUITE = SUITES[12]
LEVEL_2_RELEASE, LEVEL_3_RELEASE, LEVEL_4_RELEASE = "2a4f82ef", "f92a7942", "205b6ccf"
LEVEL_5_RELEASE, LAST_RELEASE = "e4f6c803", "286ae9a7"
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive"}


def run(*command, **options):
    """The output of a command that must succeed."""
    words = [str(word) for word in command]
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, **options}
    done = subprocess.run(words, text=True, check=False, **options)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(words)} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def eventually(condition, what, seconds=120):
    end = time.monotonic() + seconds
    while not (found := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.2)
    return found


def require(*programs, root=True):
    if root and os.geteuid() != 0:
        raise unittest.SkipTest("needs root")
    for program in programs:
        if shutil.which(program) is None:
            raise unittest.SkipTest(f"{program} is missing")


def packages_in(folder):
    """The .deb and the tarball."""
    (deb,), (tarball,) = folder.glob("koi_*.deb"), folder.glob("koi-*-linux-*.tar.gz")
    return deb, tarball


def deb_in(folder):
    found = list(Path(folder).resolve().glob("koi_*.deb"))
    if len(found) != 1:
        raise AssertionError(f"{folder} must hold one koi_*.deb, but holds {len(found)}")
    return found[0]


@functools.cache
def deb():
    """Of this checkout, or from the folder $KOI_DIST."""
    if folder := os.environ.get("KOI_DIST"):
        return deb_in(folder)
    # A module gets a copy, because the one that runs beside it replaces build/dist with its own build.
    CACHE.mkdir(parents=True, exist_ok=True)
    folder = tempfile.mkdtemp(prefix="dist-", dir=CACHE)
    atexit.register(shutil.rmtree, folder)
    with open(CACHE / "dist.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        run(ROOT / "bin/package")
        shutil.copytree(ROOT / "build/dist", folder, dirs_exist_ok=True)
    return deb_in(folder)


def released_deb(commit=LAST_RELEASE):
    """A cached build from the git history. That of the last release may be in $KOI_RELEASE_DIST."""
    if commit == LAST_RELEASE and (folder := os.environ.get("KOI_RELEASE_DIST")):
        return deb_in(folder)
    name = f"koi-{commit}"
    with building(name) as folder:
        if folder:
            with tempfile.TemporaryDirectory() as source:
                archive = Path(source, "source.tar")
                run("git", "-C", ROOT, "archive", "--output", archive, commit)
                run("tar", "-xf", archive, "-C", source)
                # A package's version has this time, and must be lower than that of the package under test.
                released = run("git", "-C", ROOT, "show", "--no-patch", "--format=%ct", commit).strip()
                run(Path(source, "bin/package"), env=os.environ | {"SOURCE_DATE_EPOCH": released})
                shutil.move(Path(source, "build/dist"), folder)
    return deb_in(CACHE / name)


def chroot(root, script):
    """In namespaces of its own, so that no mount and no process outlives it."""
    inside = 'mount -t proc none "$0/proc" && exec chroot "$0" sh -ec "$1"'
    return run("unshare", "-mpf", "sh", "-c", inside, root, script, env=ENVIRONMENT)


@contextlib.contextmanager
def building(name):
    """Yields the folder to fill, or None if it is cached."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if (CACHE / name).is_dir():
            yield None
            return
        partial = CACHE / f"{name}.partial"
        shutil.rmtree(partial, ignore_errors=True)
        yield partial
        partial.rename(CACHE / name)


def minimal_root(version=12):
    """Debian with systemd. apt has downloaded nginx and curl, so it can install them without a network."""
    suite = SUITES[version]
    with building(suite) as root:
        if root:
            include = "--include=systemd,systemd-sysv,dbus,openssl"
            run("unshare", "-mpf", "--mount-proc", "debootstrap", "--variant=minbase", include, suite, root)
            chroot(root, "apt-get clean; apt-get update; apt-get install -y --download-only nginx curl")
            (root / "etc/dpkg/dpkg.cfg.d/test").write_text("force-unsafe-io\n")
            (root / "etc/machine-id").write_text("")
            (root / "var/lib/dbus/machine-id").unlink(missing_ok=True)
    return CACHE / suite


def database_root(version=12):
    """The same with PostgreSQL and Redis, which apt can reinstall, and with haproxy and cron downloaded.

    No server is set up, because machines that share this root must not share a system identifier.
    `pg_createcluster --start VERSION main` and `systemctl enable --now redis-server` do what apt would have.
    """
    name = f"{SUITES[version]}-databases"
    with building(name) as root:
        if root:
            run("cp", "-a", minimal_root(version), root)
            no_starts = root / "usr/sbin/policy-rc.d"
            no_starts.write_text("#!/bin/sh\nexit 101\n")
            no_starts.chmod(0o755)
            chroot(
                root,
                """apt-get install -y --no-install-recommends postgresql redis-server iproute2 procps jq
                apt-get install -y --no-install-recommends nftables
                apt-get install -y --download-only haproxy cron
                pg_dropcluster "$(ls /usr/lib/postgresql)" main
                systemctl disable redis-server
                systemctl mask apt-daily.timer apt-daily-upgrade.timer""",
            )
            no_starts.unlink()
    return CACHE / name


def backup_root(version=12):
    """The same with pgBackRest."""
    name = f"{SUITES[version]}-backups"
    with building(name) as root:
        if root:
            run("cp", "-a", database_root(version), root)
            chroot(root, "apt-get install -y --no-install-recommends pgbackrest")
    return CACHE / name


def pooler_root(version: int = 12) -> Path:
    """The same with PgBouncer, whose unit is enabled as the package leaves it."""
    name = f"{SUITES[version]}-poolers"
    with building(name) as root:
        if root:
            run("cp", "-a", backup_root(version), root)
            install_stopped(root, "pgbouncer")
    return CACHE / name


def mariadb_root(version=12):
    """The minimal root with MariaDB and keepalived, whose units are disabled."""
    name = f"{SUITES[version]}-mariadb"
    with building(name) as root:
        if root:
            run("cp", "-a", minimal_root(version), root)
            install_stopped(root, "mariadb-server mariadb-backup keepalived iproute2 nftables procps jq")
            chroot(root, "systemctl disable mariadb keepalived")
            chroot(root, "systemctl mask apt-daily.timer apt-daily-upgrade.timer")
    return CACHE / name


def application_root() -> Path:
    """Debian 13 with those and with Miniflux, a web application that reads DATABASE_URL."""
    with building("trixie-application") as root:
        if root:
            run("cp", "-a", pooler_root(13), root)
            install_stopped(root, "miniflux dbconfig-no-thanks curl")
    return CACHE / "trixie-application"


def install_stopped(root, packages):
    no_starts = root / "usr/sbin/policy-rc.d"
    no_starts.write_text("#!/bin/sh\nexit 101\n")
    no_starts.chmod(0o755)
    chroot(root, f"apt-get install -y --no-install-recommends {packages}")
    no_starts.unlink()


def engine_root() -> Path:
    """Debian 13 with PostgreSQL, Podman, Docker, a registry and BusyBox. No engine's unit is enabled."""
    name = f"{SUITES[13]}-engines"
    with building(name) as root:
        if root:
            run("cp", "-a", database_root(13), root)
            chroot(root, "apt-get update")
            install_stopped(
                root,
                "podman crun netavark aardvark-dns catatonit nftables docker.io docker-cli docker-compose"
                " docker-registry busybox-static curl",
            )
            chroot(root, "systemctl disable docker.service docker.socket containerd docker-registry")
    return CACHE / name


def engine_and_pooler_root() -> Path:
    """The same with PgBouncer, whose unit is enabled as the package leaves it."""
    name = f"{SUITES[13]}-engines-poolers"
    with building(name) as root:
        if root:
            run("cp", "-a", engine_root(), root)
            install_stopped(root, "pgbouncer")
    return CACHE / name


def network_manager_root() -> Path:
    """The minimal root of Debian 13 with NetworkManager, which is not enabled, and a DHCP server."""
    name = f"{SUITES[13]}-network-manager"
    with building(name) as root:
        if root:
            run("cp", "-a", minimal_root(13), root)
            no_starts = root / "usr/sbin/policy-rc.d"
            no_starts.write_text("#!/bin/sh\nexit 101\n")
            no_starts.chmod(0o755)
            chroot(
                root,
                """apt-get install -y --no-install-recommends network-manager dnsmasq-base iproute2
                systemctl disable NetworkManager""",
            )
            no_starts.unlink()
    return CACHE / name


def compiler_root() -> Path:
    """The minimal root of Debian 13 with its C compiler."""
    name = f"{SUITES[13]}-compiler"
    with building(name) as root:
        if root:
            run("cp", "-a", minimal_root(13), root)
            chroot(root, "apt-get install -y --no-install-recommends gcc libc6-dev")
    return CACHE / name


def bootable_root(version=12):
    """The minimal root with a kernel."""
    name = f"{SUITES[version]}-kernel"
    with building(name) as root:
        if root:
            run("cp", "-a", minimal_root(version), root)
            (root / "etc/initramfs-tools/conf.d").mkdir(parents=True)
            (root / "etc/initramfs-tools/conf.d/test").write_text("MODULES=list\n")
            (root / "usr/share/initramfs-tools/modules.d").mkdir(parents=True)
            modules = "virtio_pci\nvirtio_blk\ncrc32c_generic\next4\n"
            (root / "usr/share/initramfs-tools/modules.d/test").write_text(modules)
            chroot(root, "apt-get install -y --no-install-recommends udev linux-image-amd64; apt-get clean")
    return CACHE / name


def storage_root(version=13):
    """The same with the programs for DRBD, LVM, NFS, iSCSI and SCSI reservations, and with Pacemaker."""
    name = f"{SUITES[version]}-storage"
    agents = "fence-agents" if version == 12 else "fence-agents-scsi"
    with building(name) as root:
        if root:
            run("cp", "-a", bootable_root(version), root)
            chroot(
                root,
                f"""echo update_initramfs=no >/etc/initramfs-tools/update-initramfs.conf
                apt-get install -y --no-install-recommends iproute2 procps python3 e2fsprogs xfsprogs \\
                    drbd-utils lvm2 nfs-kernel-server open-iscsi sg3-utils {agents} \\
                    pacemaker pacemaker-cli-utils corosync crmsh resource-agents psmisc
                apt-get clean""",
            )
    return CACHE / name


def python_root():
    """The minimal root with what Ansible needs on a managed machine."""
    with building(f"{SUITE}-python") as root:
        if root:
            run("cp", "-a", minimal_root(), root)
            chroot(root, "apt-get install -y --no-install-recommends python3 python3-apt")
    return CACHE / f"{SUITE}-python"


def rpm_root() -> Path:
    """Debian 13 with rpm, dnf, firewalld and PostgreSQL. As on RHEL, /bin/sh is bash and awk is gawk."""
    name = f"{SUITES[13]}-rpm"
    with building(name) as root:
        if root:
            run("cp", "-a", database_root(13), root)
            chroot(
                root,
                """apt-get update
                apt-get install -y --no-install-recommends rpm dnf firewalld nftables curl gawk gpg gpg-agent
                systemctl disable firewalld
                ln -sf bash /usr/bin/sh""",
            )
    return CACHE / name
