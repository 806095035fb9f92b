"""A Redis client for the few commands of a run. It speaks RESP2."""

import socket

from harness.pgclient import DatabaseError, network_namespace

PORT = 6379


class RedisConnection:
    """Every failure, also an error reply, is a DatabaseError."""

    def __init__(self, address: str, timeout: float, namespace: str) -> None:
        with network_namespace(namespace):
            self._socket = socket.socket()
        self._socket.settimeout(timeout)
        self._replies = self._socket.makefile("rb")
        try:
            self._socket.connect((address, PORT))
        except OSError as error:
            self.close()
            raise DatabaseError(f"cannot connect to {address}: {error}") from error

    def close(self) -> None:
        self._replies.close()
        self._socket.close()

    def send(self, *words: object) -> None:
        """Does not wait for the reply."""
        parts = [str(word).encode() for word in words]
        request = b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
        try:
            self._socket.sendall(request)
        except OSError as error:
            raise DatabaseError(f"{words[0]}: {error}") from error

    def call(self, *words: object) -> list[str]:
        """The strings and numbers of the reply, in their order."""
        self.send(*words)
        try:
            return self._read_reply()
        except OSError as error:
            raise DatabaseError(f"{words[0]}: {error}") from error

    def _read_reply(self) -> list[str]:
        line = self._replies.readline().decode()
        if not line.endswith("\r\n"):
            raise DatabaseError("the server closed the connection")
        kind, text = line[0], line[1:-2]
        if kind == "-":
            raise DatabaseError(text)
        if kind == "*":
            return [item for _ in range(int(text)) for item in self._read_reply()]
        if kind != "$":
            return [text]
        if int(text) < 0:
            return []
        data = self._replies.read(int(text) + 2)
        if len(data) != int(text) + 2:
            raise DatabaseError("the server closed the connection")
        return [data[:-2].decode()]
