"""Renews the figures of the manual. README.md explains the parts."""
