//! Custom emoji, files and profiles.
