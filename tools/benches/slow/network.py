"""Three network namespaces, joined by a router that delays, paces and drops packets.

The router works on single packets, so TCP behaves as on a real line. It needs no netem in the kernel.
"""

import ctypes
import fcntl
import heapq
import multiprocessing
import os
import random
import select
import struct
import subprocess
import time
from collections.abc import Iterator, MutableSequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import cast

MACHINES = (1, 2, 3)

TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001
CLONE_NEWNET = 0x40000000
LAST_BYTE_OF_DESTINATION = 19
# A link with a rate drops a packet that would wait longer.
QUEUE_S = 0.1


def address(machine: int) -> str:
    return f"10.58.0.{machine}"


@dataclass(frozen=True)
class Network:
    name: str
    # By machine, shared with the router's process. Two far machines are as far from each other as from a third.
    round_trip_s: MutableSequence[float]
    loss: MutableSequence[float]
    # Of the packets that a machine sends. 0 is no limit.
    bits_per_s: MutableSequence[float]

    def namespace(self, machine: int) -> str:
        return f"{self.name}-{machine}"

    def enter(self, machine: int) -> None:
        """Moves the calling thread to a machine."""
        with open(f"/run/netns/{self.namespace(machine)}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "setns")


def route(network: Network, devices: dict[int, int]) -> None:
    queue: list[tuple[float, int, bytes]] = []
    senders = {device: machine for machine, device in devices.items()}
    free_at = dict.fromkeys(devices, 0.0)
    while True:
        wait_s = max(0.0, queue[0][0] - time.monotonic()) if queue else None
        for device in select.select(list(senders), [], [], wait_s)[0]:
            packet = os.read(device, 65536)
            ends = (senders[device], packet[LAST_BYTE_OF_DESTINATION])
            if packet[0] >> 4 != 4 or ends[1] not in devices or any(random.random() < network.loss[end] for end in ends):
                continue
            sent_at = time.monotonic()
            if rate := network.bits_per_s[ends[0]]:
                if free_at[ends[0]] > sent_at + QUEUE_S:
                    continue
                sent_at = free_at[ends[0]] = max(sent_at, free_at[ends[0]]) + 8 * len(packet) / rate
            delay_s = max(network.round_trip_s[end] for end in ends) / 2
            heapq.heappush(queue, (sent_at + delay_s, ends[1], packet))
        while queue and queue[0][0] <= time.monotonic():
            _, receiver, packet = heapq.heappop(queue)
            os.write(devices[receiver], packet)


def add_machine(network: Network, machine: int, stack: ExitStack) -> int:
    """Returns the router's end of the machine's link."""
    namespace = network.namespace(machine)
    subprocess.run(["ip", "netns", "add", namespace], check=True)
    stack.callback(subprocess.run, ["ip", "netns", "delete", namespace], check=False)
    network.enter(machine)
    device = os.open("/dev/net/tun", os.O_RDWR)
    stack.callback(os.close, device)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"line", IFF_TUN_WITHOUT_HEADER))
    for command in ["link set lo up", "link set line up", f"address add {address(machine)}/24 dev line"]:
        subprocess.run(["ip", *command.split()], check=True)
    return device


@contextmanager
def three_machines() -> Iterator[Network]:
    """Leaves the calling thread on the last machine."""
    shared = [cast(MutableSequence[float], multiprocessing.RawArray("d", max(MACHINES) + 1)) for _ in range(3)]
    network = Network(f"lockstep-slow-{os.getpid()}", *shared)
    with ExitStack() as stack:
        devices = {machine: add_machine(network, machine, stack) for machine in MACHINES}
        router = multiprocessing.get_context("fork").Process(target=route, args=(network, devices), daemon=True)
        router.start()
        stack.callback(router.kill)
        yield network
