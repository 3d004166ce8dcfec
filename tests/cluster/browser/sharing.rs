//! Forwards, quotes and link previews.
