"""A Bolt app with commands, shortcuts, a modal and a card. Its manifest is `approvals.yaml`.

Start it with the variables that Lockstep shows for a new app. With a port as its argument, it takes requests over HTTP.
Without one, it uses Socket Mode.
"""

import json
import os
import re
import sys
from socketserver import ThreadingMixIn
from wsgiref.simple_server import WSGIServer, make_server

from slack_bolt import App
from slack_bolt.adapter.socket_mode import SocketModeHandler
from slack_bolt.adapter.wsgi import SlackRequestHandler
from slack_sdk import WebClient

app = App(client=WebClient(os.environ["SLACK_BOT_TOKEN"], base_url=os.environ["SLACK_API_URL"]))


def plain(text):
    return {"type": "plain_text", "text": text}


def section(text, **more):
    return {"type": "section", "text": {"type": "mrkdwn", "text": text}, **more}


def options(*names):
    return [{"text": plain(name), "value": name.lower()} for name in names]


def button(label, **more):
    return {"type": "button", "text": plain(label), "action_id": label.lower(), **more}


def field(label, kind, optional=False, **more):
    element = {"type": kind, "action_id": "value", **more}
    return {"type": "input", "block_id": label.lower(), "label": plain(label), "optional": optional, "element": element}


def modal(name, title, submit, blocks, **more):
    words = {"title": plain(title), "submit": plain(submit)}
    return {"type": "modal", "callback_id": name, "blocks": blocks, **words, **more}


def form(service="", is_long=False):
    more = [field("Notes", "plain_text_input", True, multiline=True), field("Day", "datepicker", True)]
    blocks = [
        field("Service", "plain_text_input", initial_value=service),
        field("Stage", "static_select", options=options("Staging", "Production")),
        field("Reviewer", "users_select"),
        field("Channel", "conversations_select", default_to_current_conversation=True),
        *(more if is_long else [section("Add notes, or plan it for later.", accessory=button("More"))]),
    ]
    return modal("form", "Request a deploy", "Review", blocks)


def value_of(state):
    value = next(value for key, value in state.items() if key == "value" or key.startswith("selected_"))
    values = value if isinstance(value, list) else [value]
    return " ".join(one["value"] if isinstance(one, dict) else str(one) for one in values)


@app.command("/deploy")
@app.shortcut("request")
def open_form(ack, body, client):
    ack()
    client.views_open(trigger_id=body["trigger_id"], view=form(body.get("text", "")))


@app.action("more")
def extend_form(ack, body, client):
    ack()
    client.views_update(view_id=body["view"]["id"], hash=body["view"]["hash"], view=form(is_long=True))


@app.view("form")
def review(ack, view):
    values = {name: value_of(state["value"]) for name, state in view["state"]["values"].items()}
    if not values["service"].islower():
        ack(response_action="errors", errors={"service": "Use small letters."})
        return
    text = "Deploy *{service}* to {stage}, <@{reviewer}>?".format(**values)
    request = json.dumps({"channel": values["channel"], "text": text})
    ack(response_action="push", view=modal("review", "Review", "Post", [section(text)], private_metadata=request))


@app.view("review")
def post_card(ack, view, client):
    ack(response_action="clear")
    request = json.loads(view["private_metadata"])
    question = {"title": "Deploy now?", "text": "Customers get it at once.", "confirm": "Deploy", "deny": "Not yet"}
    confirm = {name: plain(text) for name, text in question.items()}
    buttons = [button("Approve", style="primary", confirm=confirm), button("Reject", style="danger")]
    card = {"type": "card", "title": plain("Deploy request"), "body": section(request["text"])["text"]}
    client.chat_postMessage(**request, blocks=[card | {"actions": buttons}])


@app.action(re.compile("^(approve|reject)$"))
def decide(ack, action, body, respond):
    ack()
    text = f"{'Approved' if action['action_id'] == 'approve' else 'Rejected'} by <@{body['user']['id']}>"
    respond(text=text, blocks=[body["message"]["blocks"][0] | {"actions": []}, section(text)], replace_original=True)


def controls(text):
    colours = {"options": options("Red", "Green", "Blue")}
    kinds = {
        "multi_static_select": {"placeholder": plain("Colours"), **colours},
        "external_select": {"placeholder": plain("Ticket")},
        "channels_select": {"placeholder": plain("Channel")},
        "datepicker": {"initial_date": "2030-03-04"},
        "overflow": colours,
        "checkboxes": {"options": options("Tested", "Documented")},
        "radio_buttons": {"options": options("Today", "Tomorrow")},
    }
    elements = [{"type": kind, "action_id": f"echo_{kind}", **more} for kind, more in kinds.items()]
    return [section(text), {"type": "plan"}, {"type": "actions", "block_id": "all", "elements": elements}]


@app.command("/controls")
def show_controls(ack):
    ack(blocks=controls("Choose anything."))


@app.options("echo_external_select")
def suggest(ack, payload):
    ack(options=options(f"{payload['value']}-1", f"{payload['value']}-2"))


@app.action(re.compile("^echo_"))
def echo(ack, action, respond):
    ack()
    respond(blocks=controls(f"Got {value_of(action)}."), replace_original=True)


@app.shortcut("count")
def count(ack, body, client):
    ack()
    words = re.findall(r"\w+", body["message"]["text"])
    text = f"It has {len(words)} words."
    client.chat_postEphemeral(channel=body["channel"]["id"], user=body["user"]["id"], text=text)


class Server(ThreadingMixIn, WSGIServer):
    pass


if sys.argv[1:]:
    make_server("127.0.0.1", int(sys.argv[1]), SlackRequestHandler(app), Server).serve_forever()
else:
    SocketModeHandler(app).start()
