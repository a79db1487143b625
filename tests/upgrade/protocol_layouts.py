"""The fields of each message, record, operation and entity item of the cluster protocol.

`python -m tests.upgrade.protocol_layouts` records them. Each later release must then extend them
only by the rules in docs/reference/cluster-protocol.md.
"""

import dataclasses
from pathlib import Path
from typing import Any, Final

from meshrt.cluster.sharding import operation_codec
from meshrt.cluster.wire.codec import RECORDS
from meshrt.cluster.wire.messages import MESSAGES
from meshrt.durable.entities.rules import protocol

RECORDED: Final = Path(__file__).with_suffix(".txt")

Layouts = dict[str, list[str]]
"""The names of the fields of each shape. Those that a peer may omit end with `?`."""


def current() -> Layouts:
    """Return the layouts of this build."""
    classes = {f"message {tag:02X}": cls for tag, cls in sorted(MESSAGES.items())}
    classes |= {f"record {cls.__name__}": cls for cls in RECORDS}
    classes |= {f"operation {kind}": cls for kind, (cls, _) in operation_codec._KINDS.items()}
    items = {f"entity item {kind}": [*cls._fields] for kind, (cls, _) in protocol._KINDS.items()}
    return {name: _fields(cls) for name, cls in classes.items()} | items


def _fields(cls: Any) -> list[str]:
    return [f.name + "?" * (f.default is not dataclasses.MISSING) for f in dataclasses.fields(cls)]


def recorded() -> Layouts:
    """Return the layouts in `RECORDED`."""
    lines = (line.partition(":") for line in RECORDED.read_text().splitlines())
    return {name: fields.split() for name, _, fields in lines}


def breaks(old: Layouts, new: Layouts) -> list[str]:
    """Return the shapes that have changed by more than appended fields with defaults."""
    return [
        name
        for name, fields in old.items()
        if name not in new
        or new[name][: len(fields)] != fields
        or not all(field.endswith("?") for field in new[name][len(fields) :])
    ]


if __name__ == "__main__":
    RECORDED.write_text("".join(" ".join([f"{k}:", *v]) + "\n" for k, v in current().items()))
