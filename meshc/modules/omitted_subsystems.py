"""The error for a program that uses a subsystem which only the original Mesh has (E0106).

Such a program has many unknown names and syntax errors, and none of them says that no edit can fix
it. A subsystem is recognized by the text at one of these errors, so valid programs pay nothing, and
may use the same names.
"""

import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.modules.exports import exports_of
from meshc.modules.scope import ModuleScope
from meshc.source import Span
from meshc.syntax import tree

CODE = "E0106"


class _Subsystem(NamedTuple):
    """A subsystem. `pattern` matches its keywords and names at the start of an error."""

    name: str
    pattern: str
    replacement: str


_DEFINITION = r"(?:(?<![^\n])|(?<=pub ))"

_SUBSYSTEMS = (
    _Subsystem(
        "resources",
        rf"{_DEFINITION}resource(?=[ \t]+(struct\b|[A-Z]))|BytesBuilder",
        "use an ordinary struct, and join Bytes with `Bytes.concat`",
    ),
    _Subsystem(
        "secrets and encryption",
        r"Secret(Bytes|Map)?(?!\w)|CryptoError|StorageKey|Aead\w+|(X25519|Signing|Ed25519|MlKem)\w+"
        r"|(?<=\bCrypto\.)(aead|argon2|ed25519|hkdf|hpke|mlkem|seal|sign|unseal|x25519)\w*"
        r"|(?<=\bCrypto\.)verify",
        "call the Python package `cryptography` through `@python`",
    ),
    _Subsystem(
        "`Plaintext` labels",
        r"Plaintext|declassify",
        "use the value without a label, and encrypt it through `@python`",
    ),
    _Subsystem(
        "laws and proofs",
        rf"{_DEFINITION}(law|lemma|proof|theorem)(?=[ \t]+[a-zA-Z_\"])",
        "state the law as a property test, with `Test.property`",
    ),
    _Subsystem(
        "the queue `Jobs`",
        r"Jobs(?!\.(async|await|map)\b)",
        "use a `@workflow`, which has retries and schedules",
    ),
    _Subsystem(
        "native packages and library builds",
        r"(?<=@)(native|export)|Host(?=\.)",
        "call a library through `@python`, or import the Mesh module from Python",
    ),
    _Subsystem(
        "streaming codecs and Protocol Buffers",
        r"Zstd\w*|Proto(buf\w*)?|(Gzip|File)(Decoder|Stream|Reader|Writer)"
        r"|(?<=\bGzip\.)decoder\w*",
        "use `Gzip.decode` and `File.read_bytes`, or a Python package through `@python`",
    ),
    _Subsystem(
        "the packages for Solana",
        r"Solana|Borsh|Anchor(?=\.|[ \t]*(\n|import\b))",
        "call a Python package for Solana through `@python`",
    ),
    _Subsystem(
        "autonomous clusters",
        r"Cluster(?=\.)",
        "use `Node.list` and the node's metrics, and let Kubernetes or a peer scale the nodes",
    ),
)

# The errors for unknown names, types, modules, derived interfaces and syntax.
_SYMPTOMS = frozenset({"E0004", "E0028", "E0031", "E0045", "P0001"})


def omitted_subsystem(
    scope: ModuleScope, diagnostics: Iterable[Diagnostic], modules: Sequence[tree.Module]
) -> Diagnostic | None:
    """Return the error that replaces the `diagnostics` of a module, or None if they should stay.

    `modules` must include those that the module imports.
    """
    text = scope.source.text
    symptoms = (d.span.start for d in diagnostics if d.severity == "error" and d.code in _SYMPTOMS)
    for start in sorted(symptoms):
        for subsystem in _SUBSYSTEMS:
            found = re.compile(rf"(?:{subsystem.pattern})\b").match(text, start)
            if found and not _is_of_the_project(found[0], scope, modules):
                return Diagnostic(
                    CODE,
                    f"this implementation of Mesh leaves out {subsystem.name}",
                    scope.source,
                    Span(*found.span()),
                    "only the original Mesh has this",
                    helps=[subsystem.replacement],
                )
    return None


def _is_of_the_project(name: str, scope: ModuleScope, modules: Sequence[tree.Module]) -> bool:
    """Return whether the project defines `name`, so that only an import or a `pub` is missing."""
    is_private = any(name in exports_of(module).private for module in modules)
    return is_private or name in scope.offers or name in scope.paths


def alone_if_omitted(diagnostics: list[Diagnostic]) -> list[Diagnostic]:
    """Return only the first error about an omitted subsystem, if there is one.

    The errors of the other modules probably follow from it.
    """
    return [d for d in diagnostics if d.code == CODE][:1] or diagnostics
