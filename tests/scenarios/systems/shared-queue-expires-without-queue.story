     0.001 s  central can take a fax from queue (l).
     0.001 s  branch can take a fax from queue (l).
     5.000 s  queue goes down.
    10.000 s  pc submits job 1 to branch, a fax for far (a).
    10.224 s  The transfer of job 1 from branch to queue is interrupted.
    40.224 s  The transfer of job 1 from branch to queue is interrupted.
    60.000 s  branch tells pc that job 1 has not been sent: it has expired (m).
    60.001 s  Job 1 fails after 50.0 s.
