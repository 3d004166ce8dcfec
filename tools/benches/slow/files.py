"""Measures uploads, joins and deletions of files on three machines. See README.md."""

import argparse
import hashlib
import http.client
import json
import os
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from itertools import count
from pathlib import Path

from . import garage
from .measure import Samples
from .network import MACHINES, OUTSIDE, address, three_machines
from .systems import CLIENT, Lockstep, wait_until

MIB = 1 << 20
SETTINGS = {"LOCKSTEP__FILES__MAX_FILE_BYTES": str(2048 * MIB), "LOCKSTEP__CHANNELS__EDIT": "true"}
POST_EVERY_S = 0.05
TWO_GIB = [512] * 2 + [8] * 128


class Cluster(Lockstep):
    def launch(self, machine: int, command: list[str]) -> subprocess.Popen[bytes]:
        with (self.folder / f"{machine}.log").open("ab") as log:
            inside = ["ip", "netns", "exec", self.network.namespace(machine), *command]
            return subprocess.Popen(inside, stdout=log, stderr=log, env=os.environ | SETTINGS)

    def shape(self, mbit: float) -> None:
        for machine in (*MACHINES, OUTSIDE):
            self.network.bits_per_s[machine] = mbit * 1e6

    def request(self, method: str, path: str, body: Iterator[bytes] | None = None, size: int = 0) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection(address(CLIENT), self.port, timeout=600)
        connection.request(method, path, body, {"Lockstep-User": "ada", "Content-Length": str(size)})
        response = connection.getresponse()
        if response.status >= 300:
            raise http.client.HTTPException(f"{response.status} {response.read()[:200]!r}")
        return response

    def upload(self, mib: int) -> tuple[str, str]:
        """Returns the id and the hash of a random file."""
        digest = hashlib.sha256()

        def pieces() -> Iterator[bytes]:
            for _ in range(mib):
                piece = os.urandom(MIB)
                digest.update(piece)
                yield piece

        answer = json.load(self.request("POST", "/v1/channels/files/files?name=noise", pieces(), mib * MIB))
        return answer["file"]["id"], digest.hexdigest()

    def share(self, files: list[str]) -> str:
        return str(self.call("/v1/channels/files/messages", {"text": "files", "files": files})[0]["message"]["id"])

    def traffic(self, machine: int) -> tuple[int, int]:
        """The bytes that a machine has received and sent, with all headers."""
        lines = Path(f"/proc/{self.processes[machine][-1].pid}/net/dev").read_text().splitlines()
        counts = next(line.split(":")[1].split() for line in lines if "line:" in line)
        return int(counts[0]), int(counts[8])

    def used_bytes(self, machine: int) -> int:
        said = subprocess.run(["du", "-sk", self.folder / f"node-{machine}"], capture_output=True, check=False)
        return int(said.stdout.split()[0]) << 10

    def wait_until_whole(self) -> float:
        took_s = wait_until(self.is_whole, 1800)
        if took_s is None:
            raise RuntimeError(f"the view is not whole: {self.state()}")
        return took_s

    def lose_disk(self, machine: int) -> None:
        self.crash(machine)
        shutil.rmtree(self.folder / f"node-{machine}")
        wait_until(lambda: not self.is_whole(), 60)


def figure(process: subprocess.Popen[bytes], file: str, name: str) -> int:
    lines = Path(f"/proc/{process.pid}/{file}").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(f"{name}:"))


@contextmanager
def posting(cluster: Cluster) -> Iterator[Samples]:
    """Posts are due at fixed times, however long the earlier ones take."""
    samples, end, start = Samples(), threading.Event(), time.monotonic()
    first = len(cluster.copies)

    def run(pool: ThreadPoolExecutor) -> None:
        for number in count():
            if end.wait(start + number * POST_EVERY_S - time.monotonic()):
                return
            pool.submit(samples.add, start, number * POST_EVERY_S, partial(cluster.post, first + number))

    with ThreadPoolExecutor(100) as pool:
        running = pool.submit(run, pool)
        try:
            yield samples
        finally:
            end.set()
            running.result()


def uploads(cluster: Cluster, mbit: int) -> str:
    def sent() -> int:
        return sum(cluster.traffic(machine)[1] for machine in MACHINES)

    cluster.shape(mbit)
    before = sent()
    with posting(cluster) as quiet:
        time.sleep(20)
    chat_bytes_per_s = (sent() - before) / 20
    view, before, begun = cluster.term(), sent(), time.monotonic()

    def upload(_: int) -> int:
        files = 0
        while time.monotonic() - begun < 60:
            cluster.upload(10)
            files += 1
        return files

    with posting(cluster) as busy, ThreadPoolExecutor() as pool:
        needed_bytes = 2 * 10 * MIB * sum(pool.map(upload, range(3)))
        took_s = time.monotonic() - begun
    sent_bytes = sent() - before - chat_bytes_per_s * took_s
    return (
        f"p99 of posts {quiet.ms(0.99, 0)} ms, then {busy.ms(0.99, 0)} ms; {busy.failed()} failed; "
        f"{cluster.term() - view} view changes; at least {min(cluster.copies.values())} copies; "
        f"sent {sent_bytes / needed_bytes:.3f} x beside the chat; "
        f"files take {8 * needed_bytes / took_s / (mbit * 1e6):.0%} of the link"
    )


def large(cluster: Cluster) -> str:
    cluster.shape(100)
    everyone = [process for processes in cluster.processes.values() for process in processes]
    nodes = [processes[0] for processes in cluster.processes.values()]
    memory_kib = [figure(process, "status", "VmRSS") for process in everyone]
    written = [figure(node, "io", "write_bytes") for node in nodes]
    file, digest = cluster.upload(1024)
    response, found = cluster.request("GET", f"/v1/files/{file}"), hashlib.sha256()
    while piece := response.read(MIB):
        found.update(piece)
    growth_kib = max(figure(process, "status", "VmHWM") - kib for process, kib in zip(everyone, memory_kib, strict=True))
    most = max(figure(node, "io", "write_bytes") - before for node, before in zip(nodes, written, strict=True))
    verdict = "right" if found.hexdigest() == digest else "WRONG"
    return f"the download is {verdict}; a process grows by {growth_kib >> 10} MiB; a node writes {most / (1024 * MIB):.3f} x"


def join(cluster: Cluster) -> str:
    cluster.lose_disk(1)
    return measure_join(cluster)


def join_apart(cluster: Cluster) -> str:
    """The joiner writes to memory. So, as on a machine of its own, it cannot stall the disk of the replicas."""
    cluster.lose_disk(1)
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        (cluster.folder / "node-1").symlink_to(folder)
        try:
            return measure_join(cluster)
        finally:
            cluster.crash(1)


def measure_join(cluster: Cluster) -> str:
    total_bytes = 2048 * MIB
    for mib in TWO_GIB:
        cluster.share([cluster.upload(mib)[0]])
    cluster.shape(100)
    before, begun = cluster.traffic(1)[0], time.monotonic()
    with posting(cluster) as posts:
        cluster.restart(1)
        wait_until(lambda: cluster.traffic(1)[0] - before > total_bytes / 3, 600)
        upload_s = timed(lambda: cluster.upload(1))
        cluster.crash(1)
        cluster.restart(1)
        wait_until(lambda: cluster.traffic(1)[0] - before > total_bytes * 2 / 3, 600)
        changed_s = time.monotonic() - begun
        cluster.processes[3][0].terminate()
        cluster.processes[3][0].wait()
        cluster.restart(3)
        wait_until(lambda: not cluster.is_whole(), 10)
        cluster.wait_until_whole()
        took_s = time.monotonic() - begun
        time.sleep(2)
    longest_s = max(posts.calls, key=lambda call: call[1] or 0)[0]
    return (
        f"{took_s:.0f} s, with the new primary at {changed_s:.0f} s; "
        f"fetched {(cluster.traffic(1)[0] - before) / total_bytes:.3f} x; posts: p99 {posts.ms(0.99, 0)} ms, "
        f"longest {posts.ms(1, 0)} ms at {longest_s:.0f} s, {posts.failed()} failed; "
        f"an upload of 1 MiB takes {upload_s:.1f} s"
    )


def backup(cluster: Cluster, mbit: int, files_mib: list[int]) -> str:
    def operate(*arguments: str) -> str:
        command = [cluster.program, *arguments, "--config", str(cluster.folder / f"{CLIENT}.toml")]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout

    def night(*arguments: str) -> str:
        with posting(cluster) as posts:
            took_s = timed(lambda: operate(*arguments))
        sent_bytes = json.loads(operate("set", "--json"))["backups"]["made"][0]["sent_bytes"]
        return f"{took_s:.0f} s, sent {sent_bytes / 1e6:.0f} MB, p99 of posts {posts.ms(0.99, 0)} ms, {posts.failed()} failed"

    for mib in files_mib:
        cluster.share([cluster.upload(mib)[0]])
    cluster.shape(mbit)
    with posting(cluster) as quiet:
        time.sleep(20)
    with garage.bucket(cluster.network) as bucket:
        first = night("set", "backups", *bucket)
        cluster.share([cluster.upload(10)[0]])
        second = night("backup", "--now")
    return f"p99 of posts without a backup {quiet.ms(0.99, 0)} ms; the first one: {first}; the second one: {second}"


def timed(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return time.monotonic() - begun


def start_join_and_backup(cluster: Cluster) -> list[float]:
    def has_started() -> bool:
        return all(node["state"] in ("primary", "replica") for node in cluster.state()["nodes"])

    for machine in MACHINES:
        cluster.crash(machine)
    for machine in MACHINES:
        cluster.restart(machine)
    start_s = timed(lambda: wait_until(has_started, 600))
    cluster.wait_until_whole()
    cluster.lose_disk(1)
    cluster.restart(1)
    join_s = cluster.wait_until_whole()
    file = cluster.folder / "all.backup"
    command = [cluster.program, "backup", str(file), "--config", str(cluster.folder / f"{CLIENT}.toml")]
    backup_s = timed(lambda: subprocess.run(command, check=True, capture_output=True))
    file.unlink()
    return [start_s, join_s, backup_s]


def many(cluster: Cluster) -> str:
    def share_ten(_: int) -> None:
        path = "/v1/channels/files/files?name=small"
        cluster.share([cluster.call(path, os.urandom(2000))[0]["file"]["id"] for _ in range(10)])

    times = []
    for more in (1_000, 9_000):
        with ThreadPoolExecutor(32) as pool:
            list(pool.map(share_ten, range(more)))
        times.append(start_join_and_backup(cluster))
    rows = zip(("start", "join", "backup"), *times, strict=True)
    return "; ".join(f"{name} {few:.1f} s, then {all_s:.1f} s: {all_s / few:.1f} x" for name, few, all_s in rows)


def delete(cluster: Cluster) -> str:
    messages = [cluster.share([cluster.upload(10)[0]]) for _ in range(40)]
    before = [cluster.used_bytes(machine) for machine in MACHINES]
    for message in messages:
        cluster.request("DELETE", f"/v1/messages/{message}")

    def is_free() -> bool:
        return all(used - cluster.used_bytes(machine) >= 399 * MIB for machine, used in zip(MACHINES, before, strict=True))

    took_s = wait_until(is_free, 900)
    return "NOT FREE" if took_s is None else f"free after {took_s:.0f} s"


ROWS: dict[str, Callable[[Cluster], str]] = {
    "uploads-20": partial(uploads, mbit=20),
    "uploads-100": partial(uploads, mbit=100),
    "large": large,
    "join": join,
    "join-apart": join_apart,
    "backup-20": partial(backup, mbit=20, files_mib=[8] * 8),
    "backup-100": partial(backup, mbit=100, files_mib=TWO_GIB),
    "many": many,
    "delete": delete,
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m tools.benches.slow.files")
    parser.add_argument("rows", nargs="*", help=f"there are: {' '.join(ROWS)}")
    parser.add_argument("--lockstep", type=Path, default="target/dist/lockstep", help="the program (%(default)s)")
    parser.add_argument("--folder", default="/var/tmp", help="for 7 GiB of data, on a real disk (%(default)s)")
    options = parser.parse_args()
    if unknown := set(options.rows) - set(ROWS):
        parser.error(f"there is no row {unknown.pop()}; --help lists the rows")
    if os.geteuid() != 0:
        parser.error("network namespaces need root; run this with sudo")
    for name in options.rows or ROWS:
        with tempfile.TemporaryDirectory(dir=options.folder) as folder, three_machines() as network:
            network.enter(CLIENT)
            cluster = Cluster(options.lockstep, Path(folder), network, {}, MACHINES)
            try:
                cluster.start()
                wait_until(cluster.is_ready, 60)
                cluster.post(0)
                cluster.copies.clear()
                print(f"{name}: {ROWS[name](cluster)}", flush=True)
            finally:
                cluster.stop()


if __name__ == "__main__":
    main()
