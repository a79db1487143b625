"""The actions `export` and `import`. All their messages go to standard error."""

import argparse
import os
import signal
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import aclosing, contextmanager, nullcontext
from typing import BinaryIO, Final

import trio

from meshc.cli.output.reports import Rejected, counted
from meshc.cli.output.terminal import Interrupted, Meter, all_or_nothing
from meshc.reporting.reporter import Reporter
from meshrt.durable.store.bulk.contents import TABLES
from meshrt.durable.store.bulk.export_format import OLDEST_VERSION, InvalidExport, Reader, Writer
from meshrt.durable.store.bulk.previous_release import Conversion
from meshrt.durable.store.opening import command_store, existing_store
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.transfer import export_lines, import_rows, members, snapshot_of
from meshrt.system import settings
from meshrt.system.atomic_files import creating_private

_STANDARD_STREAM: Final = "-"


def export_store(options: argparse.Namespace) -> int:
    """Write a snapshot of the store, and return the exit status."""
    try:
        store = trio.run(_checked_store)
    except KeyboardInterrupt:
        raise Interrupted("interrupted: nothing was exported", signal.SIGINT) from None
    writer, say = Writer(), Reporter().status
    outcome = (
        "the output is incomplete" if options.file == _STANDARD_STREAM else "no file was written"
    )
    with all_or_nothing(outcome) as finish, _output(options, store) as output:
        with snapshot_of(store) as snapshot:
            if running := members(snapshot):
                say(_warning_about(running))
            counts = {table.name: snapshot.count(table) for table in TABLES}
            meter = Meter(f"exported {{}} of {sum(counts.values())} rows")
            for count, _ in enumerate(map(output.write, export_lines(snapshot, writer, counts))):
                meter.update(count)
        with snapshot_of(store) as snapshot:
            if not running and (started := members(snapshot)):
                say(_warning_about(started))
        output.write(writer.trailer())
        output.flush()
        finish()
    if writer.damaged:
        say(
            f"warning: the export has {counted(writer.damaged, 'row')} with a damaged value, which "
            "PostgreSQL cannot hold. `meshc store verify` lists them"
        )
    say(f"exported {rows_text(writer.counts)} from {store.name}")
    return 0


def import_store(options: argparse.Namespace) -> int:
    """Fill the store from an export, and return the exit status."""
    store = command_store(settings.STORE.get(), read_only=False)
    meter, is_file = Meter("read {} rows"), options.file != _STANDARD_STREAM
    conversion, say = Conversion(skips_runs=options.skip_runs), Reporter().status
    try:
        with (
            all_or_nothing("nothing was imported") as finish,
            open(options.file, "rb") if is_file else nullcontext(sys.stdin.buffer) as file,
        ):
            reader = Reader(file.readline)
            lines = reader.rows()
            if reader.version == OLDEST_VERSION:
                lines = conversion.rows(lines)
            import_rows(store, reader.header, lines, meter.update, finish)
    except InvalidExport as error:
        raise Rejected(f"{error}. Nothing was imported") from None
    except OSError as error:
        name = options.file if is_file else "standard input"
        raise Rejected(f"cannot read {name}: {error.strerror}") from None
    for description in conversion.descriptions():
        say(f"skipped {description}")
    if conversion.skipped:
        say(f"skipped {rows_text(conversion.skipped)} of workflows")
    imported = Counter(reader.counts) - conversion.skipped
    say(f"imported {rows_text(imported)} into {store.name}")
    return 0


def rows_text(counts: Mapping[str, int]) -> str:
    """Describe the numbers of rows by table."""
    parts = ", ".join(f"{table}: {count}" for table, count in counts.items() if count)
    return counted(sum(counts.values()), "row") + (f" ({parts})" if parts else "")


async def _checked_store() -> SqlStore:
    async with aclosing(await existing_store(settings.STORE.get(), read_only=True)) as store:
        return store


def _warning_about(programs: list[str]) -> str:
    return (
        f"warning: the store is in use, or a program has crashed ({', '.join(programs)}). The "
        "export is consistent, but it lacks later writes and fencing tokens. To move the store, "
        "stop all nodes and export it again"
    )


@contextmanager
def _output(options: argparse.Namespace, store: SqlStore) -> Iterator[BinaryIO]:
    """Yield the destination of an export. Convert its errors to `Rejected`."""
    path, is_file = options.file, options.file != _STANDARD_STREAM
    if is_file and os.path.realpath(path) in store.files(follows_links=True):
        raise Rejected(f"{path} is a file of the store itself. Choose another name")
    try:
        if is_file:
            with creating_private(path, may_replace=options.force) as file:
                yield file
        else:
            yield sys.stdout.buffer
    except InvalidExport as error:
        raise Rejected(str(error)) from None
    except FileExistsError:
        raise Rejected(f"{path} exists. Choose another name, or pass --force") from None
    except OSError as error:
        if not is_file:
            # Python would try to write the rest of the buffer again when it exits.
            os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
        raise Rejected(
            f"cannot write {path if is_file else 'to standard output'}: {error.strerror}"
        ) from None
