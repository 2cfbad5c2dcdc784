#!/usr/bin/env bash
# Makes build/venv, in which the tests run: the Python of .python-version with requirements.txt.
set -eu
cd "$(dirname "$(readlink -f "$0")")/.."
python=python$(<.python-version)
wanted=$(pwd && cat .python-version tests/requirements.txt)
[[ ! -x build/venv/bin/python3 || $(cat build/venv/installed 2>/dev/null) != "$wanted" ]] || exit 0
command -v "$python" >/dev/null || { echo "the tests need $python on the PATH" && exit 1; }
echo "installing tests/requirements.txt from PyPI into build/venv"
"$python" -m venv --clear build/venv
build/venv/bin/python3 -m pip install -q --disable-pip-version-check -r tests/requirements.txt
echo "$wanted" >build/venv/installed
