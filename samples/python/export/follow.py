"""A host that starts an export and follows its progress. See README.md."""

import meshc.importer
from meshrt.python import Reset

meshc.importer.install("export", "exporter")

from exporter.jobs import export, progress  # noqa: E402

copied: list[int] = []
for _offset, event in export.start("monday", 3).read(progress(), timeout=60_000):
    if isinstance(event, Reset):
        del copied[-event.count :]
    else:
        copied.append(event)
    print(event, copied)
