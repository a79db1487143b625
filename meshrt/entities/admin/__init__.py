"""The operations of `meshc entities`. They use the store without joining the cluster.

statements  the pace and the parameters of their statements
messages    selection, retry and removal of stored messages
states      counts, lists and upgrades of stored states
deletion    deletion of entities, with or without a running owner
views       the status of views
package     the package name that the store records
offline     execution of a program's code without a scheduler

Every function that takes a store raises `StoreError`.
"""
