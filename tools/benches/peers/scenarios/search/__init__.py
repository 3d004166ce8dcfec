"""The same searches in Lockstep, SQLite and PostgreSQL."""
