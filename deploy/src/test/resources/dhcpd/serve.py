"""Starts a real ISC dhcpd and requests an address and a prefix for each DUID.

Usage, in a new network namespace: serve.py DHCPD CONFIG LEASE_FILE [DUID...]
Prints the prefix that each DUID received.
"""
import socket
import struct
import subprocess
import sys

CLIENT_ID, IA_NA, ELAPSED_TIME, RAPID_COMMIT, IA_PD, IA_PREFIX = 1, 3, 8, 14, 25, 26


def option(code, data):
    return struct.pack("!HH", code, len(data)) + data


def options(data):
    found = {}
    while data:
        code, size = struct.unpack("!HH", data[:4])
        found[code], data = data[4 : 4 + size], data[4 + size :]
    return found


def request(client, number, duid):
    ia = struct.pack("!III", 7, 0, 0)
    transaction = number.to_bytes(3, "big")
    solicit = b"\x01" + transaction + option(CLIENT_ID, duid) + option(ELAPSED_TIME, b"\0\0")
    solicit += option(RAPID_COMMIT, b"") + option(IA_NA, ia) + option(IA_PD, ia)
    for _ in range(300):  # dhcpd may still be starting
        try:
            client.sendto(solicit, ("ff02::1:2", 547, 0, socket.if_nametoindex("client0")))
            reply = client.recv(65535)
        except OSError:
            continue
        if reply[1:4] == transaction:
            prefix = options(options(reply[4:])[IA_PD][12:])[IA_PREFIX]
            return f"{socket.inet_ntop(socket.AF_INET6, prefix[9:25])}/{prefix[8]}"
    sys.exit(f"no reply for DUID {duid.hex()}")


def main(dhcpd, config, leases, *duids):
    network = """link add server0 type veth peer name client0
        address add fe80::1/64 dev server0 nodad
        address add 2001:db8:d::1/64 dev server0 nodad
        address add fe80::2/64 dev client0 nodad
        link set server0 up
        link set client0 up
        """
    subprocess.run(["ip", "-batch", "-"], input=network, text=True, check=True)
    command = [dhcpd, "-6", "-d", "--no-pid", "-cf", config, "-lf", leases, "server0"]
    with subprocess.Popen(command) as server, socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as client:
        try:
            client.bind(("::", 546))
            client.settimeout(0.2)
            for number, duid in enumerate(duids):
                print(request(client, number, bytes.fromhex(duid)))
        finally:
            server.terminate()


main(*sys.argv[1:])
