//! Guards of Slack's API and of webhooks.
