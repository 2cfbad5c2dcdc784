"""Runs clang-tidy on the C++ that changed since the base commit.

usage: python3 .ci/clang_tidy.py SECONDS   (in the root of the repository)

Changed .cpp files come first, then one includer for each changed header that none of them includes.
A file that passed is remembered in the user's cache folder, under a hash of its text, the project
headers it reaches, its compile command, and clang-tidy's version and configuration.

Exit code: 0 if all files pass, 1 on a finding, 77 if some were left (the last line says why).
"""

import functools
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NoReturn

BUILD = Path("build/tidy")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "logarium/clang-tidy")
INCLUDE = re.compile(rb'^#include ["<]([^">]+)[">]', re.M)
# The examples belong to projects of users; the build does not know them.
NO_EXAMPLES = ":!docs/examples"


def skip(reason: str) -> NoReturn:
    print(reason)
    sys.exit(77)


def output(*command: str) -> str:
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE).stdout


def git_answer(*arguments: str) -> str:
    """Git's output, which is empty when there is no such commit."""
    return subprocess.run(["git", *arguments], text=True, capture_output=True).stdout.strip()


def git_files(*arguments: str) -> list[Path]:
    names = output("git", arguments[0], "-z", *arguments[1:], NO_EXAMPLES).split("\0")
    return [Path(name) for name in names if Path(name).is_file()]


def base_commit() -> str:
    base = (os.environ.get("CI_BASE") or git_answer("merge-base", "HEAD", "origin/main")
            or git_answer("merge-base", "HEAD", "main") or "HEAD")
    commit = git_answer("rev-parse", "--verify", "-q", base + "^{commit}")
    if not commit and os.environ.get("CI_BASE"):
        sys.exit(f"CI_BASE={base} is not a commit of this clone")
    if commit == git_answer("rev-parse", "HEAD"):
        commit = git_answer("rev-parse", "--verify", "-q", "HEAD~1")
    return commit or skip("no base commit to compare with")


@functools.cache
def includes(file: Path) -> list[Path]:
    names = [os.fsdecode(name) for name in INCLUDE.findall(file.read_bytes())]
    folders = (Path(), file.parent, Path("sim/api/include"))
    paths = (Path(os.path.normpath(folder / name)) for name in names for folder in folders)
    return [path for path in paths if path.is_file()]


@functools.cache
def reached(source: Path) -> set[Path]:
    """The file and the project headers that it includes, directly or not."""
    found, pending = {source}, [source]
    while pending:
        new = set(includes(pending.pop())) - found
        found |= new
        pending += new
    return found


def select(changed: list[Path]) -> tuple[list[Path], list[Path]]:
    """The files to check, and the changed headers that no source includes."""
    selected = [file for file in changed if file.suffix == ".cpp"]
    sources = git_files("ls-files", "--", "*.cpp")
    unused = []
    for header in (file for file in changed if file.suffix == ".hpp"):
        if any(header in reached(file) for file in selected):
            continue
        includers = [file for file in sources if header in reached(file)]
        if includers:
            selected.append(min(includers, key=lambda file: len(reached(file))))
        else:
            unused.append(header)
    return selected, unused


def compile_commands() -> dict[Path, str]:
    """Configures the preset that compiles each file alone with clang. Nothing is built."""
    output("cmake", "--preset", "tidy")
    entries = json.loads((BUILD / "compile_commands.json").read_bytes())
    return {Path(entry["file"]): entry["command"].replace(os.getcwd(), "") for entry in entries}


def check(tidy: str, file: Path, settings: str, deadline: float) -> str:
    """Returns "passed", "failed", or "left" if the time ran out."""
    key = hashlib.sha256(settings.encode())
    for path in sorted(reached(file)):
        key.update(b"\0".join([bytes(path), path.read_bytes(), b""]))
    mark = CACHE / key.hexdigest()
    if mark.exists():
        return "passed"
    seconds = deadline - time.monotonic()
    if seconds <= 0:
        return "left"
    try:
        done = subprocess.run([tidy, "--quiet", "-p", str(BUILD), str(file)], timeout=seconds,
                              text=True, errors="replace", capture_output=True)
    except subprocess.TimeoutExpired:
        return "left"
    if done.returncode != 0:
        print(f"{file}:\n{done.stdout}{done.stderr}", flush=True)
        return "failed"
    mark.touch()
    return "passed"


def main() -> None:
    deadline = time.monotonic() + float(sys.argv[1])
    tidy = shutil.which("clang-tidy-22") or skip("no clang-tidy-22")
    base = base_commit()
    files, unused = select(git_files("diff", "--name-only", base, "--", "*.cpp", "*.hpp"))
    commands = compile_commands() if files else {}
    settings = output(tidy, "--version") + Path(".clang-tidy").read_text(encoding="utf-8")
    CACHE.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(
            lambda file: check(tidy, file, settings + commands.get(file.resolve(), ""), deadline),
            files))
    passed, failed, left = (results.count(result) for result in ("passed", "failed", "left"))
    print(f"changes since {base[:7]}: {passed} files passed, {failed} failed, {left} left")
    if failed:
        sys.exit(1)
    if left:
        skip(f"out of time after {sys.argv[1]} s: {left} of {len(files)} files left")
    if unused:
        skip("no source includes " + ", ".join(map(str, unused)))


if __name__ == "__main__":
    main()
