"""Records which post has reached whom."""

import math
import time
from collections.abc import Iterable

from ..processes import Figures
from .plan import Post


class Ledger:
    def __init__(self) -> None:
        self.open: dict[int, tuple[Post, float, set[int]]] = {}
        self.latencies: list[float] = []
        self.delivered = 0
        self.unexpected = 0
        self.typing_delivered = 0
        self.reads_sent = 0
        self.reads_confirmed = 0

    def expect(self, post: Post, due: float, receivers: Iterable[int]) -> None:
        self.open[post.number] = (post, due, set(receivers))

    def arrived(self, number: int, person: int) -> Post | None:
        """Counts a delivery. Returns the post if this person must now report reading it."""
        if number not in self.open or person not in self.open[number][2]:
            self.unexpected += 1
            return None
        post, due, waiting = self.open[number]
        waiting.remove(person)
        self.delivered += 1
        if not waiting:
            self.latencies.append(time.monotonic() - due)
            del self.open[number]
        if person not in post.readers:
            return None
        self.reads_sent += 1
        return post

    def is_settled(self) -> bool:
        return not self.open and self.reads_confirmed == self.reads_sent

    def end_warm_up(self) -> None:
        self.latencies.clear()
        self.reads_sent -= self.reads_confirmed
        self.delivered = self.typing_delivered = self.reads_confirmed = 0

    def percentile_ms(self, share: float) -> float | None:
        """None if the percentile falls on a post that has not reached all members."""
        rank = math.ceil(share * (len(self.latencies) + len(self.open)))
        return round(sorted(self.latencies)[rank - 1] * 1000, 1) if rank <= len(self.latencies) else None

    def figures(self) -> Figures:
        return {
            "delivered": self.delivered,
            "missing": sum(len(waiting) for _, _, waiting in self.open.values()),
            "doubled_or_misdirected": self.unexpected,
            "all_arrived_once": not self.open and not self.unexpected,
            "typing_delivered": self.typing_delivered,
            "reads_sent": self.reads_sent,
            "reads_confirmed": self.reads_confirmed,
            "last_member_p50_ms": self.percentile_ms(0.5),
            "last_member_p99_ms": self.percentile_ms(0.99),
        }
