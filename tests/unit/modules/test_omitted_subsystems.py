"""A program that uses a subsystem which only the original Mesh has gets one error (E0106)."""

import json

import pytest

from meshc.cli.commands.check import check
from meshc.discovery import discover
from meshc.reporting.reporter import Reporter

USES = [
    ("resources", "pub resource struct Vault do\n  key :: Int\nend\nfn f(v :: Vault) = v.key"),
    ("resources", "resource Handle\nfn close(handle :: consume Handle) = ()"),
    ("resources", "fn f() = BytesBuilder.new(3)"),
    ("secrets", "fn f(key :: SecretBytes) -> Int ! CryptoError = Secret.destroy(key)"),
    ("secrets", "fn f() = Secret.random(32)"),
    ("secrets", "fn f(key, text) = Crypto.aead_seal(key, text)"),
    ("secrets", "fn f(bytes) = X25519PublicKey { bytes: bytes }"),
    ("Plaintext", "struct Note do\n  body :: Plaintext<String>\nend"),
    ("laws", "law add_zero(n :: Int) do\n  n + 0 == n\nend"),
    ("laws", "pub proof add_zero(n :: Int) by induction n do\n  refl\nend"),
    ("Jobs", 'from Jobs import enqueue\nfn f(pool) = enqueue(pool, "mail")'),
    ("Jobs", 'fn f(pool) = Jobs.enqueue(pool, "mail")'),
    ("native", '@native("add")\npub fn add(a :: Int, b :: Int) -> Int'),
    ("native", '@export("echo")\npub fn echo(data :: Bytes) = data'),
    ("codecs", "fn f(data) = Zstd.decode(data, 100)"),
    ("codecs", "struct Ping do\n  id :: Int\nend deriving(Protobuf)"),
    ("Solana", "import Solana.Read"),
    ("autonomous", "fn f() = Cluster.capacity()"),
]
OTHERS = "\nfn wrong() -> Int = missing\n@ other.mpl\nfn also() = absent"


@pytest.mark.parametrize(("name", "text"), USES)
def test_subsystem_gets_one_error(errors_of, name, text):
    [error] = errors_of(f"@ main.mpl\n{text}{OTHERS}")
    assert error.code == "E0106"
    assert name in error.message
    assert error.helps


@pytest.mark.parametrize("hints", [False, True])
def test_check_reports_one_error_for_several_modules(project, capsys, hints):
    root = project(f"@ main.mpl\n{USES[2][1]}{OTHERS}\n{USES[4][1]}")
    assert check(discover(str(root)), Reporter(json=True), hints=hints) == 1
    codes = [json.loads(line)["code"] for line in capsys.readouterr().err.splitlines()]
    assert codes == ["E0106", "C0001"]


@pytest.mark.parametrize(
    "text",
    [
        "fn f() = Jobs.count()\n@ jobs.mpl\npub fn count() = 1",
        "fn f(s :: Secret) = s\n@ keys.mpl\npub struct Secret do\n  id :: Int\nend",
        "fn f() = Jobs.async(fn -> 1 end)",
        "fn f() = Crypto.verify_passwort(1, 2)",
        "fn f() = if proof and resource do 1 else 2 end",
        "struct Secret do\n  id :: Int\nend\nfn f() -> Int = Secret { id: 1 }",
    ],
)
def test_ordinary_mistakes_keep_their_errors(errors_of, text):
    codes = {error.code for error in errors_of(f"@ main.mpl\n{text}")}
    assert codes
    assert "E0106" not in codes
