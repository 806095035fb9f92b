"""What `koi events` tells of a night."""

import json
import os
import signal

from harness.machines import now
from store_case import FAST, StoreCase

# Others beside it make a lease lapse that is to hold: see test/side_by_side.py.
ALONE = True


class EventsTest(StoreCase):
    rest = FAST

    def events(self, machine, *words):
        text = self.obeyed(machine, "events", "-o", "json", *words)
        return [json.loads(line) for line in text.splitlines()]

    def place(self, events, what, **properties):
        """Of the last one that is so; None if there is none."""
        fits = [number for number, event in enumerate(events)
                if event["what"] == what and all(event[key] == value for key, value in properties.items())]
        return fits[-1] if fits else None

    def test_a_killed_master_is_a_story_in_order_on_every_node(self):
        master, _ = self.settle_with(master_leads=True)
        begin = now()
        os.kill(self.site[master].process.pid, signal.SIGKILL)
        self.site[master].process.wait()
        successor = self.promoted(begin, other_than=master).node
        for machine in self.site.others(master):
            def story():
                events = self.events(machine, "-n", "1000")
                places = [
                    self.place(events, "daemon-gone", about=master),
                    self.place(events, "leader"),
                    self.place(events, "granted", about=successor),
                    self.place(events, "promoting", node=successor),
                    self.place(events, "promoted", node=successor)]
                return None not in places and places == sorted(places)
            self.eventually(story, f"{machine.name} tells it in its order")
            # What the dead node said itself is still known.
            last_words = self.events(machine, master, "-n", "1000")
            self.assertIsNotNone(self.place(last_words, "promoted", node=master))

    def test_an_order_says_who_gave_it_and_why(self):
        master = self.settle()
        asked = self.site.others(master)[0]
        self.obeyed(asked, "promote", asked.name, "--reason", "new disk")
        self.eventually(
            lambda: any(event["why"] == f"order promote {asked.name}, by root on {asked.name}: new disk"
                        for event in self.events(self.site[master])),
            "the old master knows of the order")

    def test_a_name_that_nobody_has_is_refused(self):
        self.settle()
        self.assertEqual(1, self.site["a"].koi("events", "nobody").returncode)
        self.assertEqual(1, self.site["a"].koi("events", "--group", "nothing").returncode)
