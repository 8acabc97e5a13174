    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 accepts job 1.
    10.449 s  server16 notifies ws55 that job 1 has been received (e).
    10.450 s  server16 needs disk space for job 1 and asks server14 and server15 (b, round 1).
    10.454 s  server14 can't help server16 with job 1 (b).
    10.454 s  server15 can't help server16 with job 1 (b).
    10.457 s  No peer can help server16 with job 1 now.
   130.450 s  ws55 asks server16 for the image of job 1 (f).
   132.504 s  server16 sends ws55 the image of job 1 (a).
   132.951 s  Job 1 is delivered after 2 min 03 s.
