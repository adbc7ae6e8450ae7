#!/usr/bin/python3
"""Writes a lease file as Kea 3.0 does. Each client has an address, a delegated prefix and relay data in the user context.

As on a real server, neither the DUIDs nor the prefixes are in the order of the addresses, and the clients renewed at different
times of the last day.
"""
import argparse
import json
import random
import time

import clients
import kea

ORDERS = ("cleanup", "journal")
ORDER_HELP = ("cleanup: sorted by address, as lease file cleanup leaves it, so that a client's rows are far apart;"
              " journal: a client's rows are adjacent, as Kea appends them (default: %(default)s)")
CLIENTS_PER_RELAY = 50_000
RENEWAL_SECONDS = 86_400
ADDRESS, PREFIX = (0, 128), (2, 56)  # the columns lease_type and prefix_len


class LeaseFile:
    """Generates the rows. Relays and clients are numbered from `first_relay` and `first_client`, so that several sources can share a cluster."""

    def __init__(self, rows, first_relay=0, first_client=0):
        self.clients = rows // clients.LEASES_PER_CLIENT
        self.relays = range(first_relay, first_relay + -(-self.clients // CLIENTS_PER_RELAY))
        self.first_client = first_client
        self.created = self.renewed = int(time.time())

    def renew(self):
        """Renews the leases of every tenth client, for the next `write`."""
        self.renewed = int(time.time())

    def row(self, address, kind, relay, client):
        latest = self.created if client % 10 else self.renewed
        return kea.lease_row(address, *kind, relay, client, latest - client * 7_919 % RENEWAL_SECONDS + clients.VALID_SECONDS)

    def write(self, path, order=ORDERS[0]):
        chance = random.Random(1)
        numbers = list(range(self.first_client, self.first_client + self.clients))
        chance.shuffle(numbers)
        by_relay = {relay: numbers[index * CLIENTS_PER_RELAY:(index + 1) * CLIENTS_PER_RELAY] for index, relay in enumerate(self.relays)}
        with open(path, "w") as file:
            file.write(kea.COLUMNS + "\n")
            if order == "cleanup":
                for relay, own in by_relay.items():
                    file.writelines(self.row(clients.address(relay, slot), ADDRESS, relay, client) for slot, client in enumerate(own))
            for relay, own in by_relay.items():
                slots = list(range(len(own)))
                chance.shuffle(slots)
                if order == "cleanup":
                    file.writelines(self.row(clients.prefix(relay, slot), PREFIX, relay, client) for slot, client in sorted(zip(slots, own)))
                else:
                    for index, (slot, client) in enumerate(zip(slots, own)):
                        file.write(self.row(clients.address(relay, index), ADDRESS, relay, client))
                        file.write(self.row(clients.prefix(relay, slot), PREFIX, relay, client))

    def subnets(self):
        return [kea.subnet(relay) for relay in self.relays]

    def write_config(self, path):
        """Writes the part of Kea's configuration that `bindery link import-kea` reads."""
        with open(path, "w") as file:
            json.dump({"Dhcp6": {"subnet6": self.subnets()}}, file, indent=1)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file", help="the lease file to write; Kea's subnets go to FILE.conf")
    parser.add_argument("--rows", type=int, default=400_000, help="default: %(default)s")
    parser.add_argument("--order", choices=ORDERS, default=ORDERS[0], help=ORDER_HELP)
    arguments = parser.parse_args()
    if arguments.rows < 2:
        parser.error(f"--rows {arguments.rows} (expected 2 or more)")
    leases = LeaseFile(arguments.rows)
    leases.write(arguments.file, arguments.order)
    leases.write_config(arguments.file + ".conf")


if __name__ == "__main__":
    main()
