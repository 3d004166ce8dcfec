//! The meaning of a stored text.
