"""Records what pcs does with each line of forms.txt, for TestPcsWalk.

Run it as root in a disposable Debian 13 system that has pcs, with this directory as the
working directory. It installs the test agents. Forms that are in recorded.jsonl already
are not run again; delete that file to record all forms.
"""

import json
import os
import shlex
import shutil
import sys
import tempfile
import traceback
import xml.etree.ElementTree as ET
from pathlib import Path

from pcs import app

HERE = Path.cwd()
ORDERED = {"group", "resource_set", "tag", "rsc_order", "rsc_colocation"}


def flatten(parent: ET.Element, path: str) -> list[str]:
    """Returns one line for each element, like flattenElem in pcs_walk_test.go."""
    lines, position = [], 0
    for e in parent:
        attrs = sorted(f"{k}={v}" for k, v in e.attrib.items() if k != "id")
        if parent.tag in ORDERED and not e.tag.endswith("_attributes"):
            position += 1
            attrs.append(f"#{position}")
        own = f"{path}/{e.tag}" + (f"[{e.get('id')}]" if e.get("id") else "")
        if attrs or e.tag not in {"meta_attributes", "instance_attributes", "utilization"} and e.get("id"):
            lines.append(" ".join([own, *attrs]))
        lines += flatten(e, own)
    return lines


def flatten_conf(text: str) -> list[str]:
    """Returns one line for each section of a corosync.conf that has keys."""
    lines: list[str] = []
    stack: list[tuple[str, list[str]]] = []
    for line in map(str.strip, text.splitlines()):
        if line.endswith("{"):
            stack.append((line[:-1].strip(), []))
        elif line == "}":
            if stack[-1][1]:
                lines.append(" ".join([".".join(name for name, _ in stack), *sorted(stack[-1][1])]))
            stack.pop()
        elif line:
            stack[-1][1].append(line.replace(": ", "=", 1))
    return lines


def read_state(directory: Path) -> set[str]:
    configuration = ET.parse(directory / "cib.xml").find("configuration")
    assert configuration is not None
    lines = flatten(configuration, "") + flatten_conf((directory / "corosync.conf").read_text())
    if (directory / "booth.conf").exists():
        lines += ["booth " + " ".join(line.split()) for line in (directory / "booth.conf").read_text().splitlines()]
    return set(lines)


def run_pcs(args: list[str]) -> int:
    """Runs pcs in a child process, which saves the time that importing it takes."""
    pid = os.fork()
    if pid == 0:
        os.dup2(os.open("stdout", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), 1)
        os.dup2(os.open("stderr", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), 2)
        code = 0
        try:
            app.main(args)
        except SystemExit as e:
            code = int(e.code or 0)
        except Exception:
            traceback.print_exc()
            code = 1
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(code)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def record(form: str) -> dict[str, object]:
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        shutil.copy(HERE / "cib.xml", ".")
        shutil.copy(HERE / "corosync.conf", ".")
        code = 0
        for command in form.split(" && "):
            args = shlex.split(command)
            if args[0] == "!":
                args = args[1:]
            else:
                args = ["-f", "cib.xml", *args]
            if code := run_pcs(args):
                break
        before, after = read_state(HERE), read_state(Path(directory))
        result: dict[str, object] = {"form": form, "exit": code}
        result["changes"] = sorted([f"-{x}" for x in before - after] + [f"+{x}" for x in after - before])
        if code == 1:
            errors = [x for x in Path("stderr").read_text().splitlines() if x.startswith(("Error", "Usage"))]
            result["error"] = "".join(errors[:1])[:160]
        elif "json" in command or "cmd" in command or "query" in command:
            result["stdout"] = Path("stdout").read_text()
        os.chdir(HERE)
        return result


def main() -> None:
    shutil.copytree("ocf", "/usr/lib/ocf", dirs_exist_ok=True)
    recorded = HERE / "recorded.jsonl"
    known = {json.loads(x)["form"]: x for x in recorded.read_text().splitlines()} if recorded.exists() else {}
    forms = [x.split(" ## ")[0] for x in (HERE / "forms.txt").read_text().splitlines() if x and x[0] != "#"]
    recorded.write_text("".join((known.get(form) or json.dumps(record(form))) + "\n" for form in forms))


if __name__ == "__main__":
    main()
