"""Delays IP packets, also on a kernel without netem: delay.py DEVICE MILLISECONDS

Creates the TUN device DEVICE and prints "ready". Each packet that is routed to the device comes back from it after the
delay, in order. The caller sets the device up and adds the routes. Needs root, and runs until it is killed.
"""

import argparse
import collections
import fcntl
import os
import select
import struct
import time

# From linux/if_tun.h.
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000

PACKET_BYTES_MAX = 65535
# Further packets wait in the device's queue, which drops them when it is full.
QUEUED_PACKETS_MAX = 20000


def forward(device: int, delay_seconds: float) -> None:
    """Writes each packet that it reads from the device back to it after the delay."""
    queue: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        timeout = max(0.0, queue[0][0] - time.monotonic()) if queue else None
        readable, _, _ = select.select([device] if len(queue) < QUEUED_PACKETS_MAX else [], [], [], timeout)
        now = time.monotonic()
        if readable:
            queue.append((now + delay_seconds, os.read(device, PACKET_BYTES_MAX)))
        while queue and queue[0][0] <= now:
            os.write(device, queue.popleft()[1])


def main() -> None:
    """Creates the device and forwards its packets."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("device")
    parser.add_argument("milliseconds", type=float, help="the one-way delay")
    arguments = parser.parse_args()
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", arguments.device.encode(), IFF_TUN | IFF_NO_PI))
    print("ready", flush=True)
    forward(device, arguments.milliseconds / 1000)


if __name__ == "__main__":
    main()
