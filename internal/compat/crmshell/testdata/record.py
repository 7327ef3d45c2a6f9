"""Run command lines through crmsh on copies of a CIB file, and print the results as JSON.

TestWalk runs this program inside a Debian 13 root. It imports crmsh once and forks for
each case, because crmsh is slow to start.
"""

import importlib
import json
import os
import shutil
import signal
import sys
import tempfile
from pathlib import Path
from typing import Any


def list_commands(level: Any, path: str = "") -> list[str]:
    """Return the path of every command and alias below a level."""
    found = []
    for name, child in level.children().items():
        found.append(path + name)
        if child.type == "level":
            found += list_commands(child.level, f"{path}{name} ")
    return found


def run_case(crmsh: Any, case: dict[str, Any], data: Path) -> dict[str, Any]:
    """Run one case in a directory of its own."""
    work = Path(tempfile.mkdtemp())
    for name in ("cib.xml", "update.crm", "update.xml"):
        shutil.copy(data / name, work)
    (work / "stdin").write_text(case["Stdin"])
    pid = os.fork()
    if pid == 0:
        os.chdir(work)
        os.environ.update(CIB_file=str(work / "cib.xml"), CIB_shadow_dir=str(work))
        for fd, name in enumerate(("stdin", "stdout", "stderr")):
            os.dup2(os.open(name, os.O_RDWR | os.O_CREAT), fd)
        signal.alarm(120)
        sys.argv = ["crm", *case["Args"]]
        sys.exit(crmsh.run())
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    (Path.home() / ".config/crm/crm.conf").unlink(missing_ok=True)
    files = {"CIB": "cib.xml", "Stdout": "stdout", "Stderr": "stderr"}
    return {"Exit": code} | {key: (work / name).read_text() for key, name in files.items()}


def main() -> None:
    """Read the cases from the file that the first argument names."""
    importlib.import_module("crmsh.log").setup_logging()
    crmsh = importlib.import_module("crmsh.main")
    # crmsh asks the network and the daemons about nodes, even with CIB_file.
    utils: Any = importlib.import_module("crmsh.utils")
    utils.get_reachable_node_list = list
    utils.get_nodeid_from_name = {"n1": "1", "n2": "2", "n3": "3"}.get
    cases = json.loads(Path(sys.argv[1]).read_text())
    results = [run_case(crmsh, case, Path(__file__).parent) for case in cases]
    json.dump({"Commands": list_commands(crmsh.ui_root.Root), "Results": results}, sys.stdout)


if __name__ == "__main__":
    main()
