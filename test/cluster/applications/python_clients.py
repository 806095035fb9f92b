"""Writes rows with each file of settings, and prints lines of the form `FILE written|failed|released TEXT`.

A line on its input makes each client also send a query that is never answered; `released` says how that ends.
"""

import contextlib
import itertools
import os
import runpy
import sys
import threading
import time
from pathlib import Path

import psycopg2
import redis

ROWS = itertools.count(1)


class Libpq:
    def __init__(self, file):
        self.uri, self.connection = file.read_text().strip(), None

    def execute(self, statement):
        if self.connection is None or self.connection.closed:
            self.connection = psycopg2.connect(self.uri)
            self.connection.autocommit = True
        self.connection.cursor().execute(statement)

    def write(self, row):
        self.execute(f"INSERT INTO written VALUES ({row})")

    def wait(self):
        self.execute("SELECT pg_sleep(3600)")


class Redis:
    def __init__(self, file):
        self.example = runpy.run_path(str(file))

    def write(self, row):
        self.example["store"](row, "x")

    def wait(self):
        self.example["client"].blpop("nothing")


def say(*words):
    os.write(1, f"{' '.join(map(str, words))}\n".encode())


@contextlib.contextmanager
def errors_as(name, event):
    try:
        yield
    except psycopg2.OperationalError as error:
        say(name, event, "OperationalError", repr(error))
    except (psycopg2.Error, redis.RedisError) as error:
        say(name, event, repr(error))


def write(name, client):
    for row in ROWS:
        with errors_as(name, "failed"):
            client.write(row)
            say(name, "written", row)
        time.sleep(0.1)


def wait(name, client):
    with errors_as(name, "released"):
        client.wait()


def start_all(work):
    for file in map(Path, sys.argv[1:]):
        client = Redis(file) if file.name.startswith("redis") else Libpq(file)
        threading.Thread(target=work, args=(file.name, client), daemon=True).start()


start_all(write)
for _ in sys.stdin:
    start_all(wait)
