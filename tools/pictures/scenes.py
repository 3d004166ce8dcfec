"""Brings the page into the state that each picture shows."""

from . import story
from .browser import Browser
from .cluster import ADMIN, Cluster
from .common import wait_for

WIDTH = 1_440
HEIGHT = 868
PASSWORD = "correct horse battery"
REPLAY = 'document.querySelector("[data-testid=replay]")'
# The space above and below the replay. It is less than the gap to the next box.
MARGIN = 15


def sign_in(browser: Browser, cluster: Cluster) -> None:
    browser.resize(WIDTH, HEIGHT)
    browser.open(cluster.password_link(story.READER))
    browser.submit("[data-testid=signin] [name=password]", PASSWORD)
    browser.find("[data-testid=me]")


def conversation(browser: Browser, cluster: Cluster) -> bytes:
    browser.open(f"{cluster.url}/c/checkout")
    browser.find("[data-testid=conversation] [data-testid=message]", len(story.CHECKOUT))
    browser.click("[data-testid=replies]")
    browser.find("[data-testid=thread] [data-testid=message]", 1 + len(story.THREAD))
    browser.find("[data-testid=thread] pre span")
    browser.find("[data-testid=card]")
    wait_for_sidebar(browser)
    return browser.screenshot()


def election(browser: Browser, cluster: Cluster) -> bytes:
    """With reduced motion, the replay shows its last step at once."""
    # A busy browser would slow the failover down on a small machine.
    browser.open("about:blank")
    cluster.kill_primary()
    wait_for("the failover", lambda: len(cluster.call(ADMIN, "GET", "/cluster")["view"]["replicas"]) == 2)
    browser.open(f"{cluster.url}/cluster")
    browser.click(".failover header button")
    browser.find("[data-testid=replay] .drawing")
    browser.until(f'{REPLAY}.innerText.includes("took over in")')
    wait_for_sidebar(browser)
    frame_replay(browser)
    return browser.screenshot()


def wait_for_sidebar(browser: Browser) -> None:
    """The inbox and the presence load after the rest of the page."""
    browser.until(r"""/\d/.test(document.querySelector("[data-testid=sidebar] [href='/inbox']").innerText)""")
    browser.find("[data-testid=sidebar] [aria-label=Active]", len(story.ACTIVE))


def frame_replay(browser: Browser) -> None:
    """Fits the window to the replay, so that no other box is cut off."""
    height = browser.run(f'return innerHeight - {REPLAY}.closest(".scroll").clientHeight + {REPLAY}.offsetHeight')
    height += 2 * MARGIN
    browser.resize(WIDTH, height)
    browser.until(f"innerHeight === {height}")
    browser.run(f'{REPLAY}.scrollIntoView({{ block: "center" }})')
