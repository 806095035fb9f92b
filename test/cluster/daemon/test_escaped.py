"""A process of promote that has left its session, and promotes once more when `status` has looked."""

from store_case import StoreCase

SLOW = True

# The service is master while the file of that name is there. Through two named pipes the first status after
# demote and the escaped process take turns: it looks, the other promotes, it tells what it saw.
SCRIPT = """#!/bin/sh
cd "$KOI_DEMO/$KOI_NODE" || exit 1
case $KOI_ACTION in
  promote)
    ls ../*/master >>../two-masters 2>/dev/null
    touch master
    mkfifo looked promoted
    setsid sh -c 'read -r _ <looked; touch master; echo >promoted' &
    ;;
  demote | stop) rm -f master ;;
  status)
    [ ! -e master ] || exit 90
    if [ -p looked ]; then
      echo >looked
      read -r _ <promoted
      rm looked promoted
    fi
    exit 91
    ;;
esac
"""


class EscapedTest(StoreCase):
    rest = ""

    @classmethod
    def build(cls):
        super().build()
        for machine in cls.site.machines.values():
            machine.service("2-escapes", SCRIPT)
            for action in ("promote", "demote", "stop"):
                (machine.folder / "etc/services/2-escapes" / action).symlink_to("status")

    def test_what_it_promoted_is_stopped_before_another_is_master(self):
        master = self.settle()
        successor = self.site.others(master)[0]
        self.obeyed(successor, "promote", successor.name)
        self.assertEqual("", (self.site.folder / "two-masters").read_text(encoding="ascii"))
        self.assertIn("status still reports master", self.site[master].said())
