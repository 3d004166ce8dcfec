"""Times the import of a company's people and conversations into a new cluster."""

import argparse
from pathlib import Path

from . import cluster, company, slack_export
from .processes import Figures, directory


def declare(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--people", type=int, default=2000, help="(%(default)s)")
    parser.add_argument("--messages", type=int, default=0, help="in each conversation (%(default)s)")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--export-to", type=Path, help="only write the export, into this folder")
    cluster.declare(parser)
    parser.set_defaults(run=run)


def run(options: argparse.Namespace) -> Figures:
    if options.export_to:
        return generate(options.export_to, options.people, options.messages, options.seed)
    with directory(None) as home:
        sizes = generate(home / "export", options.people, options.messages, options.seed)
        with cluster.running(options.lockstep, home, options.data_nodes) as lockstep:
            return sizes | lockstep.import_slack(home / "export")


def generate(export: Path, people: int, messages: int, seed: int) -> Figures:
    conversations = company.conversations(people, 10, seed)
    folders = slack_export.write_lists(export, people, conversations)
    if messages:
        for one, folder in zip(conversations, folders, strict=True):
            day = [(n, one.members[n % len(one.members)], f"Message {n} of {one.name}") for n in range(messages)]
            slack_export.write_day(folder, 0, day)
    return {"people": people, "conversations": len(conversations), "messages": messages * len(conversations)}
