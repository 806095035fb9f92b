"""Pings an address every millisecond until its input ends; for bench/vip. Needs root.

It prints "ready" at the first reply, and at the end the longest time between two replies, in milliseconds.
`ping` itself slows down to 10 ms while replies are missing, and otherwise keeps a core busy at this rate.
"""

import select
import socket
import sys
import time

INTERVAL = 0.001
PATIENCE = 10.0


def longest_gap(address: str) -> float:
    if ":" in address:
        link = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
        request, type_offset, reply = (
            bytes([128, 0, 0, 0, 0, 0, 0, 0]),
            0,
            129,
        )  # the kernel adds the checksum
    else:
        link = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
        request, type_offset, reply = bytes([8, 0, 0xF7, 0xFF, 0, 0, 0, 0]), 20, 0
    link.setblocking(False)
    due = last = time.monotonic()
    longest, ready, ending = 0.0, False, False
    while (now := time.monotonic()) < last + PATIENCE:
        if now >= due:
            link.sendto(request, (address, 0))
            due = now + INTERVAL
        readable = select.select([link] if ending else [link, sys.stdin], [], [], due - now)[0]
        if link in readable and link.recv(128)[type_offset] == reply:
            now = time.monotonic()
            if ready:
                longest = max(longest, now - last)
            else:
                print("ready", flush=True)
            if ending:  # only after a reply, so that an outage is never cut short
                return longest
            last, ready = now, True
        ending |= sys.stdin in readable
    sys.exit(f"{address} did not answer for {PATIENCE:.0f} s")


if __name__ == "__main__":
    print(1000 * longest_gap(sys.argv[1]))
