"""Generates a client from a gateway's OpenAPI document. The client posts, reads, reacts and searches.

Arguments: the gateway's URL, and a user's `Authorization` header.
"""

import importlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path

URL, AUTHORIZATION = sys.argv[1:]


def generate(folder):
    tools = Path(sys.executable).parent
    command = [tools / "openapi-python-client", "generate", "--url", f"{URL}/v1/openapi.json", "--meta", "none"]
    command += ["--output-path", Path(folder, "generated")]
    # The generator formats its output with ruff.
    path = f"{tools}{os.pathsep}{os.environ['PATH']}"
    said = subprocess.run(command, check=True, capture_output=True, text=True, env={**os.environ, "PATH": path})
    problems = [line for line in (said.stdout + said.stderr).splitlines() if "Unable to" in line or "not be generated" in line]
    assert not problems, said.stdout + said.stderr
    sys.path.insert(0, folder)


def module(name):
    return importlib.import_module(f"generated.{name}")


with tempfile.TemporaryDirectory() as temporary:
    generate(temporary)
    models = module("models")
    client = module("client").AuthenticatedClient(URL, token=AUTHORIZATION.removeprefix("Bearer "))

    def post(text):
        body = models.NewMessage(text=text)
        return module("api.messages.post").sync("general", client=client, body=body, idempotency_key=text[:3]).message

    first = post("the d\u00e9ploy is done")
    assert post("the d\u00e9ploy is done").id == first.id
    second = post("lunch?")

    history = module("api.messages.history")
    page = history.sync("general", client=client, limit=1)
    assert [message.id for message in page.messages] == [second.id] and page.has_more
    assert history.sync("general", client=client, cursor=page.next_).messages[0].posted_at == first.posted_at

    reacted = module("api.reactions.react").sync(first.id, client=client, name="+1").message
    assert [(reaction.name, reaction.users) for reaction in reacted.reactions] == [("+1", [first.user])]

    found = module("api.search.search").sync(client=client, q="deploy in:general")
    assert [message.text for message in found.messages] == [first.text]

    missing = history.sync("nowhere", client=client)
    assert isinstance(missing, models.Problem) and missing.code == "channel_not_found"
print("done")
