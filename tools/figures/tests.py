"""Tests without a server: `python3 -m unittest --buffer tools.figures.tests`."""

import sys
import tempfile
from pathlib import Path
from unittest import TestCase
from unittest.mock import patch

from ..benches.slow.measure import HEAD
from . import __main__ as command
from . import company, origin, page, slow
from .processes import output
from .run import Failure

OLD = "# Page\n\n## A\n\nText.\n\n| a |\n\n*Old.*\n\n## B\n\n| b |\n\n*Old.*\n\n## C\n\n| c |\n\n*Old.*\n"
NEW = "| new |\n\n*Build. Machine.*"


class Command(TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.folder / "page.md"
        self.quick_page = self.folder / "quick.md"
        self.readme = self.folder / "readme.md"
        self.page.write_text(OLD)
        self.readme.write_text(OLD)

        parts = {
            "a": command.Part("A", lambda _: "| new |"),
            "b": command.Part("B", lambda _: output("false")),
            "c": command.Part("C", lambda _: "| new |"),
            "developers": command.Part("A", lambda _: "| new |", is_for_developers=True),
            "folder": command.Part("A", lambda run: f"| {run.company_folder} |"),
        }
        pages = {"PAGE": self.page, "README": self.readme, "QUICK_PAGE": self.quick_page}
        self.enterContext(patch.multiple(command, ROOT=self.folder, PARTS=parts, **pages))
        self.enterContext(patch.multiple(origin, build=lambda *_: "Build.", machine=lambda _: "Machine."))

    def renew(self, *arguments: str) -> int:
        return command.main([f"--program={sys.executable}", f"--dir={self.folder}", *arguments])

    def test_a_part_rewrites_only_its_own_figures(self) -> None:
        self.assertEqual(self.renew("a"), 0)
        self.assertEqual(self.page.read_text(), OLD.replace("| a |\n\n*Old.*", NEW))

    def test_a_part_for_developers_writes_into_the_readme(self) -> None:
        self.assertEqual(self.renew("developers"), 0)
        self.assertEqual(self.page.read_text(), OLD)
        self.assertEqual(self.readme.read_text(), OLD.replace("| a |\n\n*Old.*", NEW))

    def test_a_failed_part_keeps_its_section_and_fails_the_command(self) -> None:
        self.assertEqual(self.renew("b", "c"), 1)
        self.assertEqual(self.page.read_text(), OLD.replace("| c |\n\n*Old.*", NEW))

    def test_a_part_gets_the_named_folder_of_companies(self) -> None:
        self.assertEqual(self.renew("--company-dir=kept", "folder"), 0)
        self.assertIn(f"| {Path('kept').resolve()} |", self.page.read_text())

    def test_a_quick_run_writes_elsewhere(self) -> None:
        self.assertEqual(self.renew("--quick", "a"), 0)
        self.assertEqual(self.page.read_text(), OLD)
        self.assertIn("| new |", self.quick_page.read_text())


class Parts(TestCase):
    def test_each_part_has_a_section_with_a_table(self) -> None:
        for part in command.PARTS.values():
            page.locate(part.path.read_text(), part.heading)

    def test_the_origin_of_a_foreign_program_is_not_guessed(self) -> None:
        with self.assertRaisesRegex(Failure, "--commit"):
            origin.build(Path("/usr/bin/lockstep"), None, "dist")

    def test_a_program_that_hangs_is_ended(self) -> None:
        with self.assertRaisesRegex(Failure, "has not ended"):
            output("sleep", "infinity", limit_s=0)

    def test_a_lost_post_gives_no_figures(self) -> None:
        def printed(check: str) -> str:
            return f"{HEAD}\n| --- |\n{HEAD.replace('row', 'backup-loss').replace('check', check)}"

        self.assertEqual(slow.rows_of(printed("ok")), [["5 % loss", "secondary", *slow.COLUMNS]])
        with self.assertRaisesRegex(Failure, "1 LOST"):
            slow.rows_of(printed("1 LOST"))

    def test_a_refusal_is_the_only_fault_that_a_company_may_have(self) -> None:
        phase = {"name": "arrival", "refusals": {"503 overloaded": 2}, "unfinished": 0}
        company.check({"phases": [phase], "faults": {"post: 503 overloaded": 2}})

        with self.assertRaisesRegex(Failure, "did not come"):
            company.check({"phases": [phase], "faults": {"a message did not come": 1}})
        with self.assertRaisesRegex(Failure, "arrival"):
            company.check({"phases": [phase | {"unfinished": 1}], "faults": {}})
