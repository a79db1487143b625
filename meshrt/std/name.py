"""`Name`: typed cluster-wide process names, which are stored in the registry of `Global`."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.process.core.process import NULL_PID
from meshrt.values import NONE, Err, Ok, Panic, Some, Variant
from meshrt.values.name_error import Taken, Undecided
from meshrt.values.structs.typed_names import Name, global_name, known_type
lazy from meshrt.cluster.node import api
lazy from meshrt.cluster.state.name_table import is_global_name
lazy from meshrt.process.api import Pid, Process

_REJECTED, _UNDECIDED = 1, 2


def _global_name(name: Name) -> str:
    return global_name(name.text, name.type)


@mesh("Name.of", "(String) -> Name<T> where T: Concrete")
def of(text: str, type_: str | None = None) -> Name:
    """Return the name with this text for a process that receives `T`, or for the service `T`.

    Names with the same text and different types are unrelated. Annotate `T` if the compiler cannot
    infer it.

    Example: let desk :: Name<String> = Name.of("desk")
    """
    return Name(text, known_type(type_))


@mesh("Name.register", "(Name<T>, Pid<T>) -> Result<(), NameError>", suspends=True)
def register(me: Process, name: Name, pid: Pid) -> Generator[Any, Any, Variant]:
    """Register a name for a process on all connected nodes, until the process exits.

    The error is `Taken` if the name is registered already or the process has exited, and
    `Undecided` if a majority of the nodes did not reply. Panics if the text and the type together
    exceed 4089 bytes. If both sides of a network partition register the name, the newer holder
    gets the exit signal `"global_conflict"` when they reconnect.

    Example: Name.register(desk, worker)  # => Ok(())
             Name.register(desk, spawn(printer))  # => Err(Taken)
    """
    if not is_global_name(_global_name(name)):
        raise Panic("Name.register: the name is too long or is not valid Unicode")
    code = yield from api.register(me, _global_name(name), pid)
    return Err(Taken if code == _REJECTED else Undecided) if code else Ok(None)


@mesh("Name.whereis", "(Name<T>) -> Option<Pid<T>>", process=True, reads=True)
def whereis(name: Name) -> Variant:
    """Return the process with this name, or `None`.

    Only a client uses the network for the lookup. It fails like a call if no node is reachable.

    Example: Name.register(desk, worker).unwrap()
             Name.whereis(desk)  # => Some(worker)
    """
    pid = api.whereis(_global_name(name))
    return NONE if pid is NULL_PID else Some(pid)


@mesh("Name.unregister", "(Name<T>) -> Result<(), NameError>", suspends=True)
def unregister(me: Process, name: Name) -> Generator[Any, Any, Variant]:
    """Remove a name from all connected nodes, if it is registered.

    The error is `Undecided` if the node of its process does not reply.

    Example: Name.unregister(desk)  # => Ok(())
    """
    code = yield from api.unregister(me, _global_name(name))
    return Err(Undecided) if code == _UNDECIDED else Ok(None)
