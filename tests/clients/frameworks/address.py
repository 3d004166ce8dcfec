"""Changes the default address of Slack's SDK, for programs that have no setting for it."""

import os
from contextlib import suppress

from slack_sdk.web.base_client import BaseClient

clients = [BaseClient]
with suppress(ImportError):  # It needs aiohttp, which the SDK does not install.
    from slack_sdk.web.async_base_client import AsyncBaseClient

    clients.append(AsyncBaseClient)

for client in clients:
    client.__init__.__defaults__ = tuple(
        os.environ["SLACK_API_URL"] if value == client.BASE_URL else value for value in client.__init__.__defaults__
    )
    assert client().base_url == os.environ["SLACK_API_URL"]
