"""Password hashing."""

import pytest
from cryptography.hazmat.primitives.kdf.argon2 import Argon2id

from meshrt.std import crypto
from meshrt.system.offload import OFFLOAD
from meshrt.values import Panic

# The password is "password". From src/test.c of the reference implementation of Argon2.
REFERENCE = "$argon2id$v=19$m=256,t=2,p=2$c29tZXNhbHQ$bQk8UB/VmZZF4Oo79iDXuL5/0ttZwg2f/5U52iv1cDc"


@pytest.fixture(autouse=True)
def _cheap_hashes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(crypto, "_MEMORY_KIB", 8)


def test_a_hash_of_the_reference_implementation_verifies() -> None:
    assert crypto.verify_password("password", REFERENCE)
    assert not crypto.verify_password("Password", REFERENCE)


@pytest.mark.parametrize("password", ["", "a\0b", "é" * 100], ids=len)
def test_a_hash_is_salted_and_matches_only_its_password(password: str) -> None:
    hashed = crypto.hash_password(password)
    assert hashed != crypto.hash_password(password)
    assert crypto.verify_password(password.encode(), hashed)
    assert not crypto.verify_password(password + "\0", hashed)
    Argon2id.verify_phc_encoded(password.encode(), hashed)


def test_random_hex_rejects_a_negative_count() -> None:
    with pytest.raises(Panic, match="negative count -1"):
        crypto.random_hex(-1)


def test_hashing_and_verifying_are_offloaded(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(OFFLOAD, "call", lambda *_: bytes(32))
    assert crypto.verify_password("another", crypto.hash_password("password"))


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("m=256", "m=4000000000", "the limits are"),
        ("t=2", "t=17", "the limits are"),
        ("p=2", "p=17", "the limits are"),
        ("m=256", "m=15", "not a valid"),
        ("t=2", "t=0", "not a valid"),
        ("argon2id", "argon2i", "not a valid"),
        ("c29tZXNhbHQ", "c29tZXNhbHR", "not a valid"),
        (REFERENCE[-40:], "A", "not a valid"),
        (REFERENCE, "password", "not a valid"),
    ],
)
def test_a_hostile_or_damaged_hash_panics(old: str, new: str, message: str) -> None:
    with pytest.raises(Panic, match=message):
        crypto.verify_password("password", REFERENCE.replace(old, new))
