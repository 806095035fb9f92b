"""pgbench as an application that connects again after an error. Each transaction adds a numbered payment."""

import threading

from harness.pgbench import Pgbench

CLIENT_STEP, SESSION_STEP = 10**7, 10**12
TABLE = "CREATE TABLE payments (id bigint PRIMARY KEY, amount int)"
SCRIPT = r"""\set n :n + 1
\set id {first} + :client_id * {client_step} + :n
\set account random(1, {accounts})
\set amount random(-5000, 5000)
BEGIN;
UPDATE pgbench_accounts SET abalance = abalance + :amount WHERE aid = :account;
INSERT INTO payments VALUES (:id, :amount);
END;
"""


class Load(threading.Thread):
    def __init__(self, conninfo: str, namespace: str, connections: int, rate: float, accounts: int) -> None:
        super().__init__(daemon=True)
        self.conninfo, self.namespace = conninfo, namespace
        self.connections, self.rate, self.accounts = connections, rate, accounts
        self.sessions: list[Pgbench] = []
        self._stopping = threading.Event()

    def run(self) -> None:
        while not self._stopping.wait(1):
            first = len(self.sessions) * SESSION_STEP
            script = SCRIPT.format(first=first, client_step=CLIENT_STEP, accounts=self.accounts)
            session = Pgbench(self.conninfo, self.namespace, self.connections, self.rate, script)
            self.sessions.append(session)
            while session.error is None and not self._stopping.wait(0.2):
                pass
            session.stop()

    def stop(self) -> None:
        self._stopping.set()
        self.join()

    def obstacle(self) -> str | None:
        """None while all clients are connected and commit."""
        if self.sessions and self.sessions[-1].commits and self.sessions[-1].error is None:
            return None
        errors = [session.error for session in self.sessions if session.error]
        return f"pgbench does not run with {self.connections} connections: {errors[-1:]}"

    def acknowledged(self) -> list[int]:
        return [
            number * SESSION_STEP + client * CLIENT_STEP + n
            for number, session in enumerate(self.sessions[:])
            for client, count in list(session.commits.items())
            for n in range(1, count + 1)
        ]
