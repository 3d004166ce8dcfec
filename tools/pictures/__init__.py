"""Makes the two screenshots of the README, from a demo with an invented team. `--help` names what it needs."""
