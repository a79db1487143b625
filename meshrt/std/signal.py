"""`Signal`: typed names for the values that a program sends to a run of a workflow."""

from meshrt.library.functions import mesh
from meshrt.values.structs.typed_names import known_type
from meshrt.values.structs.workflows import Signal


@mesh("Signal.of", "(String) -> Signal<T> where T: Concrete")
def of(text: str, type_: str | None = None) -> Signal:
    """Return the signal with this text for values of type `T`.

    `Workflow.signal` sends a value, and `Workflow.receive` waits for one. `T` must be storable.
    Signals with the same text and different types are unrelated, so define each signal once, in a
    function with a result type.

    Example: let approval :: Signal<Bool> = Signal.of("approval")
    """
    return Signal(text, known_type(type_))
