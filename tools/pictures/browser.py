"""A headless Chromium, driven over WebDriver."""

import base64
import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .common import Failure, ask, wait_for

ARGUMENTS = [
    "--headless=new",
    "--no-sandbox",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-lcd-text",
    "--force-prefers-reduced-motion",
    "--hide-scrollbars",
    "--lang=en-US",
    # The browser must not contact other machines.
    "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.*",
]
SCALE = 1.5
ENTER = "\ue007"
# Shift+Enter, followed by the code that releases Shift.
NEW_LINE = f"\ue008{ENTER}\ue000"
# The space below the last row of a cropped screenshot. It is less than the gap to the next row.
CROP_MARGIN = 8
IS_STILL = """document.fonts.status === "loaded" && [...document.images].every((one) => one.complete)
    && document.getAnimations().every((one) => one.playState !== "running")"""


@dataclass(frozen=True)
class Browser:
    session_url: str

    def post(self, path: str, **body: object) -> Any:
        return ask("POST", self.session_url + path, body)["value"]

    def devtools(self, command: str, **parameters: object) -> Any:
        return self.post("/goog/cdp/execute", cmd=command, params=parameters)

    def resize(self, width: int, height: int, scale: float = SCALE) -> None:
        metrics = {"width": width, "height": height, "deviceScaleFactor": scale, "mobile": False}
        self.devtools("Emulation.setDeviceMetricsOverride", **metrics)

    def open(self, url: str) -> None:
        self.post("/url", url=url)

    def run(self, script: str) -> Any:
        return self.post("/execute/sync", script=script, args=[])

    def until(self, expression: str) -> Any:
        """Waits until the JavaScript expression is true, and returns its value."""
        return wait_for(expression, lambda: self.run(f"return {expression}"))

    def find(self, selector: str, count: int = 1) -> None:
        """Waits until the page has at least `count` such elements."""
        self.until(f"document.querySelectorAll({selector!r}).length >= {count}")

    def click(self, selector: str) -> None:
        """Clicks from a script, so that no pointer hovers in the picture."""
        self.find(selector)
        self.run(f"document.querySelector({selector!r}).click()")

    def type(self, selector: str, text: str) -> None:
        [element] = self.until(f"document.querySelector({selector!r})").values()
        self.post(f"/element/{element}/value", text=text)

    def submit(self, selector: str, text: str) -> None:
        self.type(selector, text + ENTER)

    def screenshot(self, selector: str = "", last: str = "") -> bytes:
        """A PNG of the window or of the elements that `selector` matches, without the focus ring and the caret.

        `last` is a JavaScript expression for an element. The picture then ends just below it.
        """
        self.run("document.activeElement.blur()")
        self.until(IS_STILL)

        crop = {"clip": self.area(selector, last)} if selector else {}
        return base64.b64decode(self.devtools("Page.captureScreenshot", **crop)["data"])

    def area(self, selector: str, last: str) -> dict[str, float]:
        boxes = self.run(f"return [...document.querySelectorAll({selector!r})].map((one) => one.getBoundingClientRect())")
        left, top = (min(box[side] for box in boxes) for side in ("left", "top"))
        right, bottom = (max(box[side] for box in boxes) for side in ("right", "bottom"))
        if last:
            bottom = self.run(f"return {last}.getBoundingClientRect().bottom") + CROP_MARGIN
        return {"x": left, "y": top, "width": right - left, "height": bottom - top, "scale": 1}


@contextmanager
def chromium(folder: Path) -> Iterator[Browser]:
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    options = {"goog:chromeOptions": {"args": [*ARGUMENTS, f"--user-data-dir={folder}"]}}
    line = ["chromedriver", f"--port={port}"]
    with subprocess.Popen(line, stdout=subprocess.DEVNULL, start_new_session=True) as driver:
        try:
            wait_for("chromedriver", lambda: ask("GET", f"{url}/status")["value"]["ready"])
            session = ask("POST", f"{url}/session", {"capabilities": {"alwaysMatch": options}})["value"]["sessionId"]
            yield Browser(f"{url}/session/{session}")
        finally:
            with suppress(Failure):
                ask("GET", f"{url}/shutdown")
            # Chromium is in the driver's process group, so this also ends a browser that hangs.
            os.killpg(driver.pid, signal.SIGKILL)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]
