"""Terms for the pids of keys: `{-14: [service, key, ID]}`. The codec of the store has none."""

from typing import Any, Final

from meshrt.cluster.terms.codec import KEY_PID, TermCodec
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.process.core.key_pid import KeyPid

# No valid service or key has more characters. The limit keeps log lines short.
_MAX_LENGTH: Final = 4096


def with_key_pids(codec: TermCodec) -> TermCodec:
    """Let `codec` encode and decode the pids of keys, and return it."""
    codec.register_encoder(KeyPid, encode_key_pid)
    codec.register_decoder(KEY_PID, decode_key_pid)
    return codec


def encode_key_pid(pid: KeyPid) -> dict[int, Any]:
    """Return the map that represents `pid`."""
    return {KEY_PID: [pid.service, pid.key, pid.id]}


def decode_key_pid(pairs: list[tuple[Any, Any]]) -> KeyPid:
    """Return the pid that the entries of a received map represent. Raises `ProtocolError`."""
    match pairs:
        case [(_, (str(service), str() | int() as key, int(id_), *_))] if id_ > 0:
            if max(len(service), len(str(key))) <= _MAX_LENGTH:
                return KeyPid(service, key, id_)
    raise ProtocolError("malformed pid of a key")
