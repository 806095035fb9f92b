"""Names that are not ASCII, where the locale knows nothing else."""

from test_daemon import FAST, AloneCase, alone

SLOW = True


class LocaleTest(AloneCase):
    def test_a_folder_with_an_umlaut_is_found(self):
        environment = self.site.environment
        self.addCleanup(environment.update, LC_ALL="C.UTF-8")
        script = self.machine.folder / "etc/für a/1-says/status"
        script.parent.mkdir(parents=True)
        script.write_text('#!/bin/sh\necho "found in ${LC_ALL:-$LC_CTYPE}"\n', encoding="ascii")
        script.chmod(0o755)
        text = alone(rest=FAST + 'service {\n  folder "/etc/koi/für a"\n}\n')
        self.machine.conf.write_text(text, encoding="utf-8")
        for locale in ({"LC_ALL": "C"}, {"LC_ALL": "", "LC_CTYPE": "", "LANG": ""}):
            with self.subTest(locale):
                environment.update(locale)
                self.assertEqual(0, self.machine.koi("config", "check").returncode)
                self.foreground()
                self.eventually(lambda: "found in C.UTF-8" in self.machine.said(), "the script says it")
                self.end()
                self.machine.log.unlink()
