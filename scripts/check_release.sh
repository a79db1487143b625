#!/bin/sh
# Builds the source distribution and the wheel, and tests an installation of the wheel:
# ./scripts/check release [PYTHON...]
#
# The default is the first supported Python on PATH. Everything happens in a temporary directory,
# and as the user `nobody` if root starts the script.
set -eu

self=$0
[ ! -L "$self" ] || self=$(readlink -f -- "$self")
root=$(CDPATH='' cd -- "${self%/*}/.." && pwd -P)

# unprivileged COMMAND...: run a command as the current user, or as `nobody` instead of root.
unprivileged() {
    "$python" -I -c '
import os, pwd, sys
if os.getuid() == 0:
    user = pwd.getpwnam("nobody")
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
os.execv(sys.argv[1], sys.argv[1:])
' /usr/bin/env HOME="$work/home" TMPDIR="$work/tmp" PATH="$venv/bin:$PATH" \
        ${libraries:+LD_LIBRARY_PATH="$libraries"} "$@"
}

# Create the empty virtual environment $venv with $python.
create_venv() {
    base=$python
    libraries=
    rm -rf "$venv" "$work/python"
    if ! unprivileged "$base" -c '' 2> /dev/null; then
        # Other users cannot read an interpreter in the home directory of root, so they get a copy.
        prefix=$("$python" -c 'import sys; print(sys.base_prefix)')
        mkdir "$work/python"
        tar -c -C "$prefix" --exclude site-packages --exclude test bin lib | tar -x -C "$work/python"
        base=$work/python/bin/python3
        libraries=$work/python/lib
    fi
    unprivileged "$base" -m venv "$venv"
}

# The wheel is built from the source distribution, so a file in the wheel is in both.
build() (
    say "== building"
    cd "$work/source"
    create_venv
    unprivileged pip install --quiet "$("$python" scripts/dependencies.py build)"
    unprivileged python -c 'from setuptools.build_meta import build_sdist; build_sdist("../dist")' \
        > "$work/log" 2>&1 || { cat "$work/log" && exit 1; }
    unprivileged pip wheel --quiet --no-deps --wheel-dir ../dist ../dist/*.tar.gz
    ls ../dist
)

check() (
    say "== $("$python" --version)"
    # This copy of the project has no meshc or meshrt that could hide the installed packages.
    cd "$work/project"
    create_venv
    wheel=$(echo "$work"/dist/*.whl)
    unprivileged pip install --quiet "$wheel"
    packages=$(echo "$venv"/lib/python3.??/site-packages)
    for package in meshc meshrt; do
        diff -r -x __pycache__ "$work/source/$package" "$packages/$package"
    done
    diff -r docs "$venv/share/doc/mesh-lang-py"
    unprivileged python -c '
import os, sys, meshc, meshrt
print("user", os.getuid(), "imports", meshc.__file__, "and", meshrt.__file__)
assert os.getuid() != 0
assert meshc.__file__.startswith(sys.prefix) and meshrt.__file__.startswith(sys.prefix)
'
    # These commands run before the extras and the test tools can supply an undeclared dependency.
    unprivileged meshc --version
    unprivileged meshc build samples/hello.mpl
    unprivileged samples/hello
    unprivileged meshc test samples/shop --sim-seeds 1 --sim-limit 120
    unprivileged meshc store check "sqlite:$work/tmp/store.db"
    unprivileged meshc doc --html "$work/site"
    # Without the source tree, the documents can only have come from the installation.
    [ -n "$(find "$work/site" -name '*upgrades*')" ]
    rm -r "$work/site"

    unprivileged pip install --quiet --no-compile "${wheel}[observe,postgres,websocket,coverage,debug]"
    unprivileged python -c 'import coverage, debugpy, opentelemetry.sdk.trace, psycopg, websockets'
    # Any test module may import the group `test`. The tests below need three more packages.
    "$python" scripts/dependencies.py groups test > "$work/requirements.txt"
    unprivileged pip install --quiet --no-compile -r "$work/requirements.txt" fastapi httpx mypy
    # CI runs the whole suite. These tests use each part of the distribution once.
    session=tests/docs/test_document_sessions.py::test_shell_session_prints_the_documented_output
    unprivileged python -m pytest --all -rfEs --durations 5 --junitxml "$work/tmp/tests.xml" \
        tests/cluster/test_mission_programs.py \
        "${session}[operating.md]" "${session}[workflows.md]" "${session}[mesh-in-python.md]" \
        "tests/docs/test_python_samples.py::test_sample_behaves_as_its_readme_shows[embedded]" \
        tests/clients/test_python_client.py::test_client_starts_signals_awaits_and_cancels_runs \
        tests/unit/cli/test_init_command.py \
        tests/cluster/test_cluster_templates.py::test_project_passes_its_tests \
        tests/web/test_shop.py::test_checkout_on_three_nodes_creates_one_order < /dev/null
    if grep -q '<skipped' "$work/tmp/tests.xml"; then
        say "a test was skipped, so a part of the distribution is untested"
        exit 1
    fi
)

. "$root/scripts/environment.sh"
for name in "$@"; do
    case $name in
        -h | --help)
            printf 'usage: ./scripts/check release [PYTHON...]\n\n'
            printf 'Build the wheel, and test its installation with each interpreter.\n'
            printf 'The default is the first supported Python on PATH.\n'
            exit 0
            ;;
    esac
    if ! "$name" -c '' 2> /dev/null; then
        say "error: \`$name\` is not a Python interpreter"
        exit 2
    fi
done
if [ $# = 0 ]; then
    if ! find_python; then
        say "error: no Python 3.15 or newer with the venv module was found"
        exit 1
    fi
    set -- "$python"
fi

umask 022
# The default temporary directory may be private to root.
work=$(cd "$(mktemp -d /tmp/mesh-release.XXXXXX)" && pwd -P)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
venv=$work/venv
mkdir "$work/source" "$work/project" "$work/home" "$work/tmp"
in_root git ls-files -z | in_root tar -c --null -T - | tar -x -C "$work/source"
cp -R "$work/source/." "$work/project"
rm -r "$work/project/meshc" "$work/project/meshrt"
[ "$(id -u)" != 0 ] || chown -R nobody "$work"
unset PYTHONPATH PYTHONDONTWRITEBYTECODE XDG_CACHE_HOME XDG_CONFIG_HOME XDG_STATE_HOME
export PIP_CONSTRAINT="$work/source/scripts/constraints.txt" PIP_DISABLE_PIP_VERSION_CHECK=1
export PIP_BUILD_CONSTRAINT="$PIP_CONSTRAINT"

for name in "$@"; do
    python=$("$name" -c 'import os, sys; print(os.path.realpath(sys.executable))')
    [ -d "$work/dist" ] || build
    check
done
say "== passed with $*"
