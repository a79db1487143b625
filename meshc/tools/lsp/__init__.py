"""`meshc lsp`: the language server, which answers an editor (docs/command-line.md).

transport     messages in and out
protocol      what the server says about itself; errors
positions     lines and columns of the protocol
projects      open texts and their projects
life          what lives on a running node
features      what an editor can ask for, a file for each
actions       changes that an editor can make on request
requests      from methods of the protocol to features
session       the loop
"""
