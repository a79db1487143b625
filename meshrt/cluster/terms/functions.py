"""Terms for function values: `{-13: [name, arity, parameter types, result type, bound values]}`.

See `meshrt.process.core.function_references`. Only the codec between nodes has these terms. For the
codecs of clients and of the store, a function is unsendable and its term is malformed.
"""

from types import FunctionType
from typing import Any

from meshrt.cluster.terms.codec import FUNCTION, TermCodec, Unsendable, array_of
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.process.core.function_references import UNIDENTIFIED, find_value, reference_of
from meshrt.process.core.suspending import Suspending


def with_functions(codec: TermCodec) -> TermCodec:
    """Let `codec` encode and decode function values, and return it.

    It treats a function that this build lacks like a value of an unknown type.
    """

    def decode(pairs: list[tuple[Any, Any]]) -> Any:
        match pairs:
            case [(_, (str(name), int(arity), str(signature), str(result), tuple(bound), *_))]:
                function = find_value((name, arity, signature, result), bound)
                if isinstance(function, str):
                    return codec.on_unknown_type(f"function `{name[:200]}` ({function[:500]})")
                return function
        raise ProtocolError("malformed function")

    codec.register_encoder(FunctionType, _encode)
    codec.register_encoder(Suspending, _encode)
    codec.register_decoder(FUNCTION, decode)
    return codec


def _encode(function: Any) -> dict[int, list[Any]]:
    reference = reference_of(function)
    if reference is None:
        raise Unsendable(UNIDENTIFIED)
    identity, bound = reference
    return {FUNCTION: [*identity, array_of(bound)]}
