"""`Stream`: typed names for the values that a run of a workflow sends to its readers."""

from meshrt.library.functions import mesh
from meshrt.values.structs.typed_names import known_type
from meshrt.values.structs.workflows import Stream


@mesh("Stream.of", "(String) -> Stream<T> where T: Concrete")
def of(text: str, type_: str | None = None) -> Stream:
    """Return the stream with this text for values of type `T`.

    Each run has its own log for a stream. `Workflow.emit` appends a value, and `Workflow.read`
    follows the log. `T` must be storable. Within a run, a name has only one type, so define each
    stream once, in a function with a result type.

    Example: let tokens :: Stream<String> = Stream.of("tokens")
    """
    return Stream(text, known_type(type_))
