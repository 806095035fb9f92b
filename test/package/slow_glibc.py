"""On x86-64 the shipped programs need glibc 2.34 at most, and run with that of AlmaLinux 9."""

import platform
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import conda, debian
from harness.debian import ENVIRONMENT, ROOT, require, run


def too_new(*files):
    """What bin/package says about these programs."""
    check = ["sh", "-c", '. tools/glibc.sh && check_glibc "$@"', "sh", *files]
    done = subprocess.run(check, cwd=ROOT, text=True, capture_output=True, check=False)
    assert not done.stderr and done.returncode == bool(done.stdout), done
    return done.stdout


@unittest.skipUnless(platform.machine() == "x86_64", "needs x86_64")
class GlibcTest(unittest.TestCase):
    def setUp(self):
        require("objdump", "dpkg-deb", "debootstrap", "busybox")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="koi-glibc-")))

    def alma_root(self):
        """Its only libraries are AlmaLinux's glibc. The shell and its tools are a static BusyBox."""
        if conda.MISSING:
            self.skipTest(conda.MISSING)
        with debian.building("alma-glibc") as prefix:
            if prefix:
                conda.install(prefix, "sysroot_linux-64=2.34")
        root = self.folder / "alma"
        shutil.copytree(debian.CACHE / "alma-glibc/x86_64-conda-linux-gnu/sysroot/lib64", root / "lib64")
        for name in ("bin", "dev", "proc", "tmp"):
            (root / name).mkdir()
        run("cp", "-a", "/dev/null", "/dev/random", "/dev/urandom", root / "dev")
        shutil.copy(shutil.which("busybox"), root / "bin")
        run("chroot", root, "/bin/busybox", "--install", "-s", "/bin")
        self.assertIn("version 2.34", self.run_in(root, "/lib64/ld-linux-x86-64.so.2 --version"))
        return root

    def run_in(self, root, script):
        script = f"mount -t proc none /proc; ip link set lo up; export LD_BIND_NOW=1; {script}"
        options = {"env": ENVIRONMENT, "stdin": subprocess.DEVNULL, "timeout": 600}
        return run("unshare", "-mnpf", "--kill-child", "chroot", root, "sh", "-ec", script, **options)

    def compile_on_debian_13(self, arguments):
        root = debian.compiler_root()
        with tempfile.TemporaryDirectory(dir=root) as sources:
            shutil.copytree(ROOT / "guard", sources, dirs_exist_ok=True)
            debian.chroot(root, f"cd {Path(sources).name}; cc -o program {arguments}")
            return shutil.copy(Path(sources, "program"), self.folder)

    def test_the_package(self):
        unpacked = self.folder / "unpacked"
        run("dpkg-deb", "--extract", debian.deb(), unpacked)
        files = [file for file in unpacked.rglob("*") if file.is_file()]
        programs = [file for file in files if file.read_bytes().startswith(b"\x7fELF")]
        self.assertLessEqual({"koi-guard", "java", "libjvm.so"}, {file.name for file in programs})
        self.assertEqual("", too_new(*programs))

        root = self.alma_root()
        (unpacked / "usr").rename(root / "usr")
        self.assertRegex(self.run_in(root, "koi --version"), r"\Akoi \S+\n\Z")
        # The training runs clusters with guards, and moves their masters.
        self.assertIn("trained", self.run_in(root, "koinode --train").splitlines())
        self.assertEqual("trained\n", self.run_in(root, "/usr/lib/koi/lib/*/drivers/postgresql --train"))

    def test_a_guard_that_is_built_with_a_newer_glibc(self):
        """Ubuntu's compiler defines _FORTIFY_SOURCE by itself."""
        guard = self.compile_on_debian_13("-std=c11 -O2 -Wall -Wextra -Werror -D_FORTIFY_SOURCE=3 *.c */*.c")
        self.assertEqual("", too_new(guard))
        root = self.alma_root()
        shutil.copy(guard, root / "bin/koi-guard")
        said = self.run_in(root, "koi-guard vip promote 10.9.0.100/24 lo; ip address")
        self.assertIn("10.9.0.100/24", said)

    def test_a_program_that_needs_a_newer_glibc_is_named(self):
        source = "#include <stdlib.h>\nint main(int n, char **words) { return strtol(*words, NULL, n); }"
        for options, version in (("-D_GNU_SOURCE", "2.38"), ("-Wl,-z,pack-relative-relocs", "2.36")):
            program = self.compile_on_debian_13(f"{options} -x c - <<'END'\n{source}\nEND")
            self.assertEqual(f"program needs glibc {version}\n", too_new(program))
