"""The argparse definitions of the `meshc` commands, one module per command.

`meshc.cli.arguments` lists these modules and describes their interface.
"""
