"""The screenshots in docs/use. Each one is cropped to the part of the web app that its section explains."""

from datetime import UTC, datetime, timedelta
from urllib.parse import quote

from .browser import NEW_LINE, Browser
from .cluster import ADMIN, Cluster
from .scenes import PHONE

# This window shows a channel and its thread side by side.
WIDE = (1_280, 912)
# In this window, a screen is about as wide as the manual's text, so its letters keep their size.
NARROW_WIDTH = 1_040
ITEM = "[data-testid=item]"
COMPOSER = "[data-testid=conversation] .write"


def pictures(browser: Browser, cluster: Cluster) -> dict[str, bytes]:
    """The order matters: opening a channel marks it as read."""
    scenes = [alert, inbox, all_unread, search, later, notification_settings, thread, composer]
    return {scene.__name__.replace("_", "-"): scene(browser, cluster) for scene in scenes}


def alert(browser: Browser, cluster: Cluster) -> bytes:
    browser.resize(*PHONE, scale=1)
    browser.open(f"{cluster.url}/inbox")
    browser.find("[data-testid=alert-ring]")
    return browser.screenshot()


def inbox(browser: Browser, cluster: Cluster) -> bytes:
    """Leaves out what only the demo has: the notice about the admin's password link, and the hint on killing the primary."""
    messages = [item["message"] for item in cluster.call(ADMIN, "GET", "/inbox")["items"]]
    if unwanted := [message["id"] for message in messages if message["user"] not in ("ines", "jonas")]:
        cluster.call(ADMIN, "POST", "/inbox/done", {"ids": unwanted})

    return screen(browser, f"{cluster.url}/inbox", ITEM, 2)


def all_unread(browser: Browser, cluster: Cluster) -> bytes:
    reply = {"text": "Support has had no new complaints.", "thread": find_message(cluster, "Rolling back")}
    cluster.call("lena", "POST", "/channels/checkout/messages", reply)
    return screen(browser, f"{cluster.url}/unread", ITEM, 2)


def search(browser: Browser, cluster: Cluster) -> bytes:
    return screen(browser, f"{cluster.url}/search?q={quote('payments OR fix in:checkout')}", "li.item", 3)


def later(browser: Browser, cluster: Cluster) -> bytes:
    saved, reminded = (find_message(cluster, word) for word in ("address", "traffic"))
    tomorrow = datetime.now(UTC).replace(minute=0, second=0, microsecond=0) + timedelta(days=1)
    cluster.call(ADMIN, "PUT", f"/messages/{saved}/saved")
    cluster.call(ADMIN, "PUT", f"/messages/{reminded}/reminder", {"at": tomorrow.isoformat()})
    return screen(browser, f"{cluster.url}/later", ITEM, 2)


def notification_settings(browser: Browser, cluster: Cluster) -> bytes:
    browser.devtools("Browser.grantPermissions", permissions=["notifications"], origin=cluster.url)
    return screen(browser, f"{cluster.url}/settings/notifications", "section", 2)


def thread(browser: Browser, cluster: Cluster) -> bytes:
    browser.resize(*WIDE, scale=1.125)
    browser.open(f"{cluster.url}/c/checkout")
    browser.click("[data-testid=replies]")
    browser.find("[data-testid=thread] [data-testid=message]", 6)
    browser.find("[data-testid=thread] pre span")
    browser.find("[data-testid=poll]")
    return browser.screenshot("main, [data-testid=thread]")


def composer(browser: Browser, cluster: Cluster) -> bytes:
    browser.resize(NARROW_WIDTH, WIDE[1])
    browser.open(f"{cluster.url}/c/releases")
    browser.click(f"{COMPOSER} [aria-label=Format]")
    lines = ["*v4.13* ships today :rocket:", "- Payments wait for `10 s`", "The _new_ address form is on"]
    browser.type(f"{COMPOSER} [contenteditable]", NEW_LINE.join(lines))
    browser.until(f"document.querySelector({COMPOSER!r}).innerText.includes('form is on')")
    return browser.screenshot(COMPOSER)


def screen(browser: Browser, url: str, row: str, count: int) -> bytes:
    """Shows a screen without the sidebar, down to the end of its first `count` rows."""
    browser.resize(NARROW_WIDTH, 1_400)
    browser.open(url)
    browser.find(f"main {row}", count)
    return browser.screenshot("main", last=f"document.querySelectorAll('main {row}')[{count - 1}]")


def find_message(cluster: Cluster, word: str) -> str:
    messages = cluster.call(ADMIN, "GET", "/channels/checkout/messages")["messages"]
    return next(message["id"] for message in messages if word in message["text"])
