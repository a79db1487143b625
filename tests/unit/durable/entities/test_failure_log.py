"""The rate-limited log of failed turns."""

import pytest

from meshrt.durable.entities.rules.failure_log import FailureLog, entity_name
from meshrt.durable.store.interface import encode_key


def test_each_type_logs_ten_failures_a_minute_and_counts_the_others() -> None:
    lines: list[str] = []
    log = FailureLog(lines.append)
    for key in range(13):
        log.write(("Main.Noisy", encode_key(key)), "failed", key)
    log.write(("Main.Quiet", b""), "failed", 0)
    log.flush(59)
    assert lines == [*(f"Noisy({key}): failed" for key in range(10)), "Quiet: failed"]
    log.flush(60)
    log.write(("Main.Noisy", encode_key(0)), "failed", 60)
    assert lines[11:] == [
        "Noisy: 3 more failures within 60 s were not logged. Run `meshc entities failed`",
        "Noisy(0): failed",
    ]


@pytest.mark.parametrize(
    ("key", "name"),
    [(b"sann", 'Box("ann")'), (b"?", "Box((invalid))"), (b"s" + b"k" * 99, f'Box("{"k" * 79}…)')],
)
def test_any_key_has_a_short_name(key: bytes, name: str) -> None:
    assert entity_name(("Main.Box", key)) == name
