"""Calls from Mesh to Python that do not block other processes.

thread, asyncio            calls in a thread, and on the asyncio loop
thread_state               the state of a thread that runs Python code
event_loop                 the asyncio loop, and blocking waits for it
callers                    the process for which Python code runs
awaitables                 async results, iterators and context managers
context_managers           Python context managers in Mesh code
threaded_context_managers  context managers that run in the thread of a process
guest_code                 detection of Python code that runs on behalf of Mesh code
django_support             the set-up of Django, and its database connections
"""
