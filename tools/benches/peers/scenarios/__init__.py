"""Scenarios that compare Lockstep with other systems. `compare.sh` runs them."""
