"""The settings of errbot."""

import logging
import os

import address  # noqa: F401

BACKEND = "SlackV3"
BOT_IDENTITY = {"token": os.environ["SLACK_BOT_TOKEN"], "app_token": os.environ["SLACK_APP_TOKEN"]}
BOT_ADMINS = ("@ada",)
BOT_ALT_PREFIXES = ("@errbot",)
BOT_DATA_DIR = os.getcwd()
BOT_EXTRA_PLUGIN_DIR = None
BOT_LOG_FILE = None
BOT_LOG_LEVEL = logging.INFO
# One of the other plugins asks the internet for a newer version.
CORE_PLUGINS = ("Utils",)
AUTOINSTALL_DEPS = False
