"""Makes the screenshots of the README and the manual, from a demo with an invented team. `--help` names what it needs."""
