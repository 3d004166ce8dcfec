"""Brings the page into the state that each picture shows."""

import base64
from urllib.parse import quote

from .browser import Browser
from .cluster import ADMIN, Cluster
from .common import wait_for

WIDTH = 1_440
HEIGHT = 890
PHONE = (390, 800)
ACTIVE = ["ines", "jonas"]
PASSWORD = "correct horse battery"
REPLAY = 'document.querySelector("[data-testid=replay]")'
# The space above and below the replay. It is less than the gap to the next box.
MARGIN = 15


def sign_in(browser: Browser, cluster: Cluster) -> None:
    browser.resize(WIDTH, HEIGHT)
    browser.open(cluster.link)
    browser.submit("[data-testid=signin] [name=password]", PASSWORD)
    browser.find("[data-testid=me]")


def conversation(browser: Browser, cluster: Cluster) -> bytes:
    browser.open(f"{cluster.url}/c/checkout")
    browser.find("[data-testid=conversation] [data-testid=message]", 6)
    browser.click("[data-testid=replies]")
    browser.find("[data-testid=thread] [data-testid=message]", 5)
    browser.find("[data-testid=thread] pre span")
    browser.find("[data-testid=poll]")
    wait_for_sidebar(browser)
    return browser.screenshot()


def alert(browser: Browser, cluster: Cluster) -> bytes:
    browser.resize(*PHONE)
    browser.open(f"{cluster.url}/c/incidents")
    browser.until('document.querySelector("main")?.innerText.includes("Acknowledge")')
    picture = browser.screenshot()
    browser.resize(WIDTH, HEIGHT)
    return picture


def side_by_side(browser: Browser, computer: bytes, phone: bytes) -> bytes:
    def image(png: bytes, style: str) -> str:
        return f'<img src="data:image/png;base64,{base64.b64encode(png).decode()}" style="{style}">'

    images = [
        image(computer, f"width:{WIDTH}px;border:1px solid #ccd;border-radius:10px"),
        image(phone, f"width:{PHONE[0]}px;border:10px solid #223;border-radius:36px"),
    ]
    html = f'<body style="margin:0;display:flex;gap:28px;align-items:center">{"".join(images)}'
    browser.resize(WIDTH + PHONE[0] + 50, HEIGHT + 2)
    browser.open(f"data:text/html,{quote(html)}")
    picture = browser.screenshot()
    browser.resize(WIDTH, HEIGHT)
    return picture


def election(browser: Browser, cluster: Cluster) -> bytes:
    """With reduced motion, the replay shows its last step at once."""
    # A busy browser would slow the failover down on a small machine.
    browser.open("about:blank")
    cluster.kill_primary()
    wait_for("the failover", lambda: len(cluster.call(ADMIN, "GET", "/cluster")["view"]["replicas"]) == 2)
    browser.open(f"{cluster.url}/cluster?details")
    browser.click(".failover header button")
    browser.find("[data-testid=replay] .drawing")
    browser.until(f'{REPLAY}.innerText.includes("took over in")')
    wait_for_sidebar(browser)
    frame_replay(browser)
    return browser.screenshot()


def wait_for_sidebar(browser: Browser) -> None:
    """The inbox and the presence load after the rest of the page."""
    browser.until(r"""/\d/.test(document.querySelector("[data-testid=sidebar] [href='/inbox']").innerText)""")
    browser.find("[data-testid=sidebar] [aria-label=Active]")


def frame_replay(browser: Browser) -> None:
    """Fits the window to the replay, so that no other box is cut off."""
    height = browser.run(f'return innerHeight - {REPLAY}.closest(".scroll").clientHeight + {REPLAY}.offsetHeight')
    height += 2 * MARGIN
    browser.resize(WIDTH, height)
    browser.until(f"innerHeight === {height}")
    browser.run(f'{REPLAY}.scrollIntoView({{ block: "center" }})')
