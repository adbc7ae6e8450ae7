"""Defines the generated clients. Each has an address and a delegated prefix, and is behind one relay."""
import ipaddress
import struct

from relay import option

INTERFACE_ID, REMOTE_ID, RELAY_ID = 18, 37, 53
ENTERPRISE = 32_473
LEASES_PER_CLIENT = 2
VALID_SECONDS, PREFERRED_SECONDS = 7 * 86_400, 4 * 86_400


def duid(kind, number):
    return struct.pack("!HHHI", 3, 1, kind, number)


def relay_id(relay):
    return duid(0x0200, relay)


def client_id(client):
    return duid(0x0211, client)


def remote_id(client):
    return struct.pack("!I", ENTERPRISE) + b"line-%d" % client


def relay_options(relay, client):
    """What the relay adds to a client's message, in ascending order."""
    return option(INTERFACE_ID, b"ge-0/0/%d" % (client % 48)) + option(REMOTE_ID, remote_id(client)) + option(RELAY_ID, relay_id(relay))


def link(relay):
    """The relay's address on its link, which is a /64."""
    return ipaddress.IPv6Address(0x20010DB8 << 96 | relay + 1 << 80 | 1)


def pool(relay):
    """Where it delegates from: a /32, by /56."""
    return ipaddress.IPv6Address(0x3FFF << 112 | relay << 96)


def peer(client):
    return ipaddress.IPv6Address(0xFE80 << 112 | client + 1)


def address(relay, client):
    return link(relay) + 0x10000000 + client


def prefix(relay, client):
    return pool(relay) + (client << 72)
