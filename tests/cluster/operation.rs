//! The work of an operator: installation, diagnosis and backups.
