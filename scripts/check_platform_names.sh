#!/bin/sh
# Fails if a module uses a name that Python's library lacks on the platform $1: win32 or darwin.
set -eu
cd "${0%/*}/.."

# These have a test at run time that mypy does not understand, or are only for Linux.
exempt='meshrt/process/sockets/reactor'
if [ "$1" = win32 ]; then
    # These have such a test too.
    exempt="$exempt|meshrt/(process/scheduling/preemption|process/observe/cpu_sampler)"
    exempt="$exempt|meshrt/system/stalled_output|meshc/build/parallel"
    # Only features that call `require_posix` use the affected functions of these.
    exempt="$exempt|meshrt/(cluster/launcher|sim|python/workers|durable/store/sqlite/database)"
    exempt="$exempt|meshrt/process/(multicore/fork_server|offline|sockets/sharing)"
    exempt="$exempt|meshrt/system/(cores|lifeline|nonblocking_write|os_processes)"
    exempt="$exempt|meshc/(tools/(testing|repl)|pytest_plugin/collection)"
    exempt="$exempt|meshc/cli/(commands/(repl|run_watch)|output/terminal)"
fi

modules='os|signal|select|socket|time|errno|mmap|ctypes|fcntl|resource|termios|pwd|grp'
files=$(grep -rlE --include='*.py' "^ *(import|from) ($modules)\>" meshc meshrt | grep -vE "^($exempt)")
# Following the imports would take eight times as long. Without them, other kinds of errors are
# spurious, and the strict run for Linux finds the real ones.
report=$(.venv/bin/mypy --strict --platform "$1" --follow-imports skip --no-site-packages \
    --cache-dir /dev/null $files) || [ $? = 1 ]
if printf '%s\n' "$report" | grep -E 'error: Module( "[a-z_]+")? has no attribute'; then exit 1; fi
echo "$(echo "$files" | wc -l) modules use only names that exist on $1"
