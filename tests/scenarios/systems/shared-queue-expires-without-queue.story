     0.001 s  central can take a document from queue (l).
     0.001 s  branch can take a document from queue (l).
     5.000 s  queue stops.
    10.000 s  pc gives branch job 1, a document for far (a).
    10.224 s  The transfer of job 1 from branch to queue breaks off.
    40.224 s  The transfer of job 1 from branch to queue breaks off.
    60.000 s  branch tells pc that job 1 has not been sent: its time is over (m).
    60.001 s  Job 1 is given up, 50.0 s after it came.
