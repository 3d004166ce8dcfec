"""An app made with Slack's Bolt, over Socket Mode. Nothing is changed in it but its address.

Arguments: the address of a gateway, and a token of the user `helper`.
"""

import sys
import time

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler
from slack_sdk import WebClient

GATEWAY, TOKEN = sys.argv[1:]
TIMEOUT_S = 60

app = App(client=WebClient(token=TOKEN, base_url=f"{GATEWAY}/api/"))
mentions = []


@app.message("knock knock")
def answer(message, say):
    say(text=f"Who is there, <@{message['user']}>?", thread_ts=message["ts"])


@app.event("app_mention")
def mentioned(event):
    mentions.append(event["text"])


SocketModeHandler(app, app_token=TOKEN).connect()
ann = WebClient(token="open-ann", base_url=f"{GATEWAY}/api/")
ann.conversations_create(name="jokes")
asked = ann.chat_postMessage(channel="jokes", text="knock knock, <@UHELPERZ9>")
end = time.monotonic() + TIMEOUT_S
while True:
    replies = ann.conversations_replies(channel=asked["channel"], ts=asked["ts"])["messages"][1:]
    if replies and mentions:
        break
    assert time.monotonic() < end, (replies, mentions)
    time.sleep(0.1)
assert [reply["text"] for reply in replies] == ["Who is there, <@UANNZ9Z9Z9>?"], replies
print("done")
