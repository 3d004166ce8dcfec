"""Lockstep beside etcd, on three machines of which one is slow. See README.md."""
