     0.001 s  central can take a document from queue (l).
     0.001 s  branch can take a document from queue (l).
    10.000 s  pc gives branch job 1, a document for far (a).
    10.224 s  branch passes job 1 on to queue (a).
    10.600 s  wan fails.
    10.649 s  queue confirms to branch that it has job 1 on disk (d).
    10.649 s  queue gives central job 1 to send (a).
    20.000 s  branch stops.
    25.202 s  queue takes branch for dead.
    25.667 s  central begins to send far job 1 (k).
    42.811 s  Page 1 of job 1 is confirmed in the call of central.
    42.811 s  Job 1 is delivered, 32.8 s after it came.
    45.139 s  central tells queue that job 1 has been sent (m).
    45.140 s  central can take a document from queue (l).
    45.140 s  queue acknowledges what central told it of job 1 (y).
    45.140 s  queue tells pc that job 1 has been sent (m).
   130.600 s  wan works again.
   140.000 s  branch runs again.
   140.000 s  pc gives branch job 1, a document for far (a).
   140.001 s  branch can take a document from queue (l).
   140.202 s  queue reaches branch by the LAN again.
   140.202 s  queue asks branch how many documents it can take (o).
   140.224 s  branch passes job 1 on to queue (a).
   140.649 s  branch can take a document from queue (l).
   140.649 s  queue confirms to branch that it has job 1 on disk (d).
