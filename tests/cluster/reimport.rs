//! A second import of a Slack export, and its undo.
