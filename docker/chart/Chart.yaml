apiVersion: v2
name: lockstep
description: Team messaging that does not lose, double or reorder a message
type: application
# Both are the version in Cargo.toml.
version: 0.7.0
appVersion: "0.7.0"
# The pods of a StatefulSet count from 1, and read their number from a label.
kubeVersion: ">=1.28.0-0"
