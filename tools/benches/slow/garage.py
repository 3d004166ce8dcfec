"""A real Garage on the host outside the cluster. Its data is in memory, because a real bucket has disks of its own."""

import secrets
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .network import OUTSIDE, Network, address
from .systems import wait_until

KEY = "GK000000000000000000000001"


@contextmanager
def bucket(network: Network) -> Iterator[list[str]]:
    """Yields the arguments that name the bucket and its key."""
    secret, port = secrets.token_hex(32), f"{address(OUTSIDE)}:3900"
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        Path(folder, "secret").write_text(secret)
        Path(folder, "garage.toml").write_text(
            "metadata_dir = 'meta'\ndata_dir = 'data'\ndb_engine = 'sqlite'\nreplication_factor = 1\n"
            "compression_level = 'none'\nrpc_bind_addr = '127.0.0.1:3901'\nrpc_public_addr = '127.0.0.1:3901'\n"
            f"rpc_secret = '{secret}'\n[s3_api]\ns3_region = 'garage'\napi_bind_addr = '{port}'\n"
        )
        garage = ["ip", "netns", "exec", network.namespace(OUTSIDE), "garage", "--config", "garage.toml"]

        def run(arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
            return subprocess.run([*garage, *arguments.split()], cwd=folder, check=check, capture_output=True, text=True)

        with subprocess.Popen([*garage, "server"], cwd=folder, stderr=subprocess.DEVNULL) as server:
            try:
                wait_until(lambda: run("status", check=False).returncode == 0, 60)
                run(f"layout assign --zone here --capacity 10G {run('node id --quiet').stdout[:16]}")
                run("layout apply --version 1")
                run("bucket create team")
                run(f"key import --yes {KEY} {secret}")
                run(f"bucket allow team --read --write --key {KEY}")
                yield [f"http://{port}/team", "--access-key", KEY, "--secret-file", f"{folder}/secret"]
            finally:
                server.kill()
