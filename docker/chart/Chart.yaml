apiVersion: v2
name: lockstep
description: Self-hosted team chat that does not lose, duplicate or reorder a message
type: application
# Both are the version in Cargo.toml.
version: 0.7.0
appVersion: "0.7.0"
# The pods of a StatefulSet count from 1, and read their number from a label.
kubeVersion: ">=1.28.0-0"
