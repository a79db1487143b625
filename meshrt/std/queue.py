"""`Queue`: immutable first-in, first-out queues."""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std.prelude import panic
from meshrt.values import NONE, Queue, Some, Variant

__mesh_preemptible__ = True


@mesh("Queue.new", "() -> Queue<T>")
def new() -> Queue:
    """Return an empty queue.

    Cost: O(1).

    Example: Queue.new().push("a").size()  # => 1
    """
    return Queue()


@mesh("Queue.push", "(Queue<T>, T) -> Queue<T>")
def push(queue: Queue, item: Any) -> Queue:
    """Return the queue with `item` added at the back.

    Cost: amortized O(1) if no version is pushed to twice, amortized O(log n) otherwise, O(n) in the
    worst case.

    Example: Queue.new().push("a").push("b").peek()  # => "a"
    """
    return queue.push(item)


@mesh("Queue.pop", "(Queue<T>) -> (T, Queue<T>)")
def pop(queue: Queue) -> tuple[Any, Queue]:
    """Return the front item and the remaining queue. Panics if the queue is empty.

    Cost: O(1), or O(log n) after two pushes to the same version.

    Example: let (first, rest) = Queue.pop(Queue.new().push("a").push("b"))
    """
    return (queue.front(), queue.rest()) if queue else panic("Queue.pop: empty queue")


@mesh("Queue.try_pop", "(Queue<T>) -> Option<(T, Queue<T>)>")
def try_pop(queue: Queue) -> Variant:
    """Return the front item and the remaining queue, or `None` if the queue is empty.

    Cost: O(1), or O(log n) after two pushes to the same version.

    Example: Queue.try_pop(Queue.new().push("a"))  # => Some(("a", Queue.new()))
    """
    return Some((queue.front(), queue.rest())) if queue else NONE


@mesh("Queue.peek", "(Queue<T>) -> T")
def peek(queue: Queue) -> Any:
    """Return the front item. Panics if the queue is empty.

    Cost: O(1), or O(log n) after two pushes to the same version.

    Example: Queue.peek(Queue.new().push("a").push("b"))  # => "a"
    """
    return queue.front() if queue else panic("Queue.peek: empty queue")


@mesh("Queue.size", "(Queue<T>) -> Int")
def size(queue: Queue) -> int:
    """Return the number of items.

    Cost: O(1).

    Example: Queue.size(Queue.new().push("a").push("b"))  # => 2
    """
    return len(queue)


@mesh("Queue.is_empty", "(Queue<T>) -> Bool")
def is_empty(queue: Queue) -> bool:
    """Return whether the queue is empty.

    Cost: O(1).

    Example: Queue.is_empty(Queue.new())  # => true
    """
    return not queue
