"""Runs one scenario, and prints its figures. The exit code is 1 if its check fails."""

import argparse
import json
import signal
import sys

from . import company_import
from .search import command as search
from .talk import command as talk

parser = argparse.ArgumentParser(prog="compare.sh")
scenarios = parser.add_subparsers(required=True)
talk.declare_synapse(scenarios.add_parser("synapse"))
talk.declare_ejabberd(scenarios.add_parser("ejabberd"))
search.declare(scenarios.add_parser("search"))
company_import.declare(scenarios.add_parser("import"))
options = parser.parse_args()

# These signals unwind the stack as Ctrl-C does, which stops the servers.
for ending in (signal.SIGTERM, signal.SIGHUP):
    signal.signal(ending, signal.default_int_handler)
try:
    figures = options.run(options)
except KeyboardInterrupt:
    sys.exit(130)
print(json.dumps(figures, indent=2))
sys.exit(0 if figures.get("correct", True) else 1)
