"""Python calls in worker OS processes.

The node keeps its lease, whatever the Python code of a step does with the GIL or with memory.

    protocol          the messages between a node and a worker
    policy            the placement of calls and the life cycle of workers, without I/O
    output            the output and the log of a worker
    node_calls        calls from a worker to entities, workflows and other Mesh code
    tracking_loop     the asyncio loop of a worker, which records the work of each call
    serving           the code that runs in a worker
    resources         its thread pools, and the return of its unused memory
    link              the node's sockets to one worker
    driver            the execution of the policy's decisions
    calls             the entry point for emitted code, which chooses a worker or a thread
    imports           the imports and their check at the start of a program

The path of a call. Emitted code calls `calls.in_worker`, which uses a thread of the node unless the
process executes a step or the declaration has `:process`. `driver` pickles the Mesh arguments, and
submits the call to `policy.Pool`. `link` writes it to the worker's socket, and the reactor writes
the rest and reads the replies. In the worker, `serving` passes the call to a thread, which converts
the arguments, calls the function, converts the result and writes the reply. An awaitable continues
on the asyncio loop. Only Mesh values cross the socket. An exception crosses as text, so the node
imports no class for it.

The choice of node or worker. `meshc.types.resolution.worker_calls` decides whether a declaration
takes and returns only data, and `meshc.effects.python_placement` whether code outside of steps
reaches its packages. Every build repeats the latter with the cached facts of all modules. The
choice is final, and depends on no Python file. In a program with steps or `:process` calls, a
declaration resolves its names on first use, so the node imports no package that only workers call.

The caller's context. Each call carries a `protocol.Origin`: the step's key and attempt, the log
fields and the span. The worker sets `meshrt.python.calls.callers.CALLER` from it. If a program has
steps and calls Python outside the standard library, the linker stores the source of its wrappers,
which `meshrt.python.imports.project_package` compiles at the first import. `node_calls` sends the
call of such a wrapper to the node, which runs it in a job of the step. Unlike a client's request,
it therefore has the step's retention of ids, and stops with the attempt.

OS processes. The fork server, the sockets and the serialization are those of
`meshrt.process.multicore`. Workers have their own fork server, which imports none of the
application's modules, because their threads and connections would not survive a fork. A worker gets
the node's current directory, environment and module path when it starts. It leads a process group,
and has a second socket, its *lifeline*:

* If the node's end closes, the kernel sends SIGKILL to the group. This needs neither the GIL nor a
  running node.
* `faulthandler` writes the Python stack of a fatal signal to a pipe, which the fork server copies
  to the lifeline.
* The fork server reaps the worker, kills the rest of the group, writes the exit code, and shuts the
  socket down. A child that has inherited the sockets therefore cannot hide the exit.

For an orderly stop, the node closes the request stream. Workers ignore SIGTERM and SIGINT, so that
the node can drain when a service manager signals the whole cgroup.

Failures. The node cannot know which call has crashed a shared worker, or holds its GIL. It
therefore stops all attempts that have a call there, or that make another one. These use no retry,
and their next attempts run alone. The loss of an exclusive worker is an ordinary failure.

A call whose process exits is *abandoned*. The worker cancels its asyncio task, and gets no new
claims. The process is not quiescent until the reply arrives or the worker has exited, and
`tracking_loop` delays the reply of an async call until its interrupted work is over.
"""
