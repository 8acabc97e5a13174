     0.001 s  central can take a fax from queue (l).
     0.001 s  branch can take a fax from queue (l).
    10.000 s  pc submits job 1 to branch, a fax for far (a).
    10.224 s  branch passes job 1 on to queue (a).
    10.600 s  wan fails.
    10.649 s  queue confirms to branch that it has job 1 on disk (d).
    10.649 s  queue gives central job 1 to send (a).
    25.202 s  queue declares branch dead.
    25.667 s  central starts sending job 1 to far (k).
    40.649 s  branch asks queue for the status of job 1 (r, round 0).
    42.811 s  Page 1 of job 1 is confirmed at central.
    42.811 s  Job 1 is delivered after 32.8 s.
    45.139 s  central tells queue that job 1 has been sent (m).
    45.140 s  central can take a fax from queue (l).
    45.140 s  queue acknowledges central's message about job 1 (y).
    45.140 s  queue tells pc that job 1 has been sent (m).
    60.000 s  branch goes down.
    70.000 s  branch is up again.
    70.000 s  pc submits job 1 to branch, a fax for far (a).
    70.001 s  branch can take a fax from queue (l).
   130.600 s  wan works again.
   130.600 s  branch passes job 1 on to queue (a).
   130.802 s  queue reaches branch via the LAN again.
   130.802 s  queue asks branch how many faxes it can take (o).
   131.005 s  branch can take a fax from queue (l).
   131.025 s  queue confirms to branch that it has job 1 on disk (d).
