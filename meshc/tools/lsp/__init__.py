"""The language server, `meshc lsp` (see editors/README.md).

transport        reads and writes messages
protocol         server capabilities and errors
backlog          queues messages, and finds the obsolete requests
positions        converts between offsets and LSP positions
markup           sanitizes Markdown for the editor
projects         open documents and their projects
live_node_info   process statistics from a running node
features         the request handlers
actions          code actions
dispatch         maps LSP methods to handlers
session          the main loop
"""
