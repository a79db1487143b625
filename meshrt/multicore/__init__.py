"""Jobs on all cores: other processes of the operating system that compute for this one.

library      which functions of the library do the same there
marks        which functions of the program do, as the compiler has found
travelling   values and functions as bytes
pool         who does which piece of work: rules, without clock and processes
requests     what a program and its workers say to each other
worker       what runs in such a process
workers      starting them, talking to them, ending them
driver       gives them what there is to do
experience   what is worth sending
jobs         `Job.async`
mapping      `Job.map`, `Job.map_chunks`
"""
