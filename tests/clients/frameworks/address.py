"""Changes the default address of Slack's SDK, for programs that have no setting for it."""

import os
from contextlib import suppress
from importlib import import_module

URL = os.environ["SLACK_API_URL"]
SLACK = ("https://slack.com/api/", "https://www.slack.com/api/")  # The second is that of versions before 3.28.
CLIENTS = {
    "web.base_client": "BaseClient",
    "web.async_base_client": "AsyncBaseClient",
    "web.legacy_base_client": "LegacyBaseClient",
    "rtm": "RTMClient",
    "rtm_v2": "RTMClient",
}

for module, name in CLIENTS.items():
    with suppress(ImportError):  # Some clients need aiohttp, which the SDK does not install.
        init = getattr(import_module(f"slack_sdk.{module}"), name).__init__
        if "base_url" in (init.__kwdefaults__ or {}):
            init.__kwdefaults__["base_url"] = URL
        else:
            init.__defaults__ = tuple(URL if value in SLACK else value for value in init.__defaults__)
            assert URL in init.__defaults__, f"{name} still has Slack's address"

assert import_module("slack_sdk").WebClient().base_url == URL
