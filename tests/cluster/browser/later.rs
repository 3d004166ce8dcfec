//! Later, the sidebar, and catching up.
