"""The running node, which connects `wire` and `state` on Trio.

api           the implementation of `Node` and `Global`
parallel_map  `Node.map`
driver        the node, which carries out the effects of the state machine
joining       the wait of a starting node for its peers
main_exit     the warning about registrations that end with `main`
preload       imports at start-up, so that a running node needs none
"""
