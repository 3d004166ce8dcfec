//! The web page shows every message, whatever other messages hold.
