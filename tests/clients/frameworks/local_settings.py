"""The settings of slack-machine."""

import os

import address  # noqa: F401

SLACK_BOT_TOKEN = os.environ["SLACK_BOT_TOKEN"]
SLACK_APP_TOKEN = os.environ["SLACK_APP_TOKEN"]
PLUGINS = ["machine.plugins.builtin.general.HelloPlugin"]
LOGLEVEL = "INFO"
