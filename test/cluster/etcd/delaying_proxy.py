"""delaying_proxy.py PORT HOST:PORT: forwards TCP from loopback, and holds back each answer for 20 ms."""

import asyncio
import contextlib
import sys


async def copy(reader, writer, delay):
    with contextlib.closing(writer), contextlib.suppress(ConnectionError):
        while data := await reader.read(65536):
            await asyncio.sleep(delay)
            writer.write(data)
            await writer.drain()


async def forward(from_client, to_client):
    with contextlib.closing(to_client), contextlib.suppress(ConnectionError):
        from_server, to_server = await asyncio.open_connection(*sys.argv[2].split(":"))
        await asyncio.gather(copy(from_client, to_server, 0), copy(from_server, to_client, 0.02))


async def main():
    server = await asyncio.start_server(forward, "127.0.0.1", int(sys.argv[1]))
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
