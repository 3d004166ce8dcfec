"""Changes the default address of Slack's SDK, for programs that have no setting for it."""

import os

from slack_sdk.web.async_base_client import AsyncBaseClient
from slack_sdk.web.base_client import BaseClient

for client in (BaseClient, AsyncBaseClient):
    client.__init__.__defaults__ = tuple(
        os.environ["SLACK_API_URL"] if value == client.BASE_URL else value for value in client.__init__.__defaults__
    )
    assert client().base_url == os.environ["SLACK_API_URL"]
