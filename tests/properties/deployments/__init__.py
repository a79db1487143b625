"""Random sequences of deployments of workflows, for `test_deployments.py`.

program    a program as plain data
edits      random programs, random edits of them, and repairs
code       the source of a program
model      the permitted behaviour of runs, without any code of the compiler or the runtime
node       one node in virtual time
cluster    compiles builds, and runs their nodes on one store
traffic    starts and signals runs, moves the clock, and compares the cluster with the model
sequence   plays one sequence, and checks refusals and repairs
"""
