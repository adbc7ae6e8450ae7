"""Creates the certificates with which the nodes of a benchmark cluster use TLS. Needs python3-grpcio."""
import importlib
import os
import pathlib
from typing import Any

import bindery
import heartbeats

CLIENT = "feeder"


class Certificates:
    """Holds a CA, a certificate for each node and one for the feeder of a source."""

    def __init__(self, cluster: Any, source: str) -> None:
        self.directory = os.path.join(cluster.folder, "ca")
        cluster.command("cert", "ca", "--cluster", "dev", "--dir", self.directory)
        for node in bindery.NODES:
            cluster.command("cert", "node", f"n{node}", "--address", "127.0.0.1", "--dir", self.directory)
        cluster.command("cert", "client", CLIENT, "--role", "feeder", "--source", source, "--dir", self.directory)

    def path(self, name: str) -> str:
        return os.path.join(self.directory, name)

    def environment(self, node: int) -> dict[str, str]:
        """Returns the variables that enable TLS on a node's API and Raft ports."""
        return {"BINDERY_TLS_CA": self.path("ca.crt"), "BINDERY_TLS_CERT": self.path(f"n{node}.crt"),
                "BINDERY_TLS_KEY": self.path(f"n{node}.key")}

    def open_channel(self, server: str) -> Any:
        """Connects to a node's API as the feeder."""
        grpc = importlib.import_module("grpc")
        files = [pathlib.Path(self.path(name)).read_bytes() for name in ("ca.crt", f"{CLIENT}.key", f"{CLIENT}.crt")]
        return grpc.secure_channel(server, grpc.ssl_channel_credentials(*files), heartbeats.CHANNEL_OPTIONS)
