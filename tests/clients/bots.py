"""Two bots made with Bolt. Each answers all people in a thread, with a file.

Arguments: the addresses of two gateways, the tokens of two bots, and a person's token.
"""

import queue
import sys
import urllib.request

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler
from slack_sdk import WebClient

FIRST, SECOND, ONE, TWO, PERSON = sys.argv[1:]
CONTENT = bytes(range(251)) * 5000
TIMEOUT_S = 60
deeds = queue.Queue()


def start(gateway, token):
    app = App(client=WebClient(token=f"xoxb-{token}", base_url=f"{gateway}/api/"))

    @app.event("message")
    def answer(event, client):
        if "bot_id" in event:
            deeds.put("ignored")
            return
        client.files_upload_v2(channel=event["channel"], thread_ts=event["ts"], file=CONTENT, filename="report.bin")
        deeds.put("answered")

    SocketModeHandler(app, app_token=f"xapp-{token}").connect()


person = WebClient(token=PERSON, base_url=f"{FIRST}/api/")
person.conversations_create(name="reports")
start(FIRST, ONE)
start(SECOND, TWO)
asked = person.chat_postMessage(channel="reports", text="Report, please")
done = sorted(deeds.get(timeout=TIMEOUT_S) for _ in range(4))
assert done == ["answered", "answered", "ignored", "ignored"], done
replies = person.conversations_replies(channel=asked["channel"], ts=asked["ts"])["messages"][1:]
assert len(replies) == len({reply["bot_id"] for reply in replies}) == 2, replies
for reply in replies:
    request = urllib.request.Request(reply["files"][0]["url_private"], headers={"Authorization": f"Bearer {PERSON}"})
    with urllib.request.urlopen(request) as download:
        assert download.read() == CONTENT
print("done")
