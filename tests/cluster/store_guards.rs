//! Guards of the store: rights, retention, files and the audit trail.
