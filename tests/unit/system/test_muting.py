"""Muting: a process that replays a workflow prints and logs nothing."""

import pytest

from meshrt.std import io, prelude
from meshrt.std import log as program_log
from meshrt.system import log
from meshrt.system.muting import MUTED


@pytest.mark.parametrize("is_replaying", [True, False])
def test_only_the_output_of_a_replaying_process_is_muted(
    capfd: pytest.CaptureFixture[str], is_replaying: bool
) -> None:
    writers = (prelude.println, prelude.print_text, io.puts, io.eprintln, program_log.error)
    MUTED.append(lambda: is_replaying)
    try:
        for write in writers:
            write("from the body")
        assert io.inspect_value("from the body") == "from the body"
        log.write("error", "from the runtime", logger="mesh.node")
    finally:
        MUTED.clear()
    output = "".join(capfd.readouterr())
    assert output.count("from the body") == (0 if is_replaying else len(writers) + 1)
    assert "from the runtime" in output
