    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 accepts job 1.
    10.449 s  server16 notifies ws55 that job 1 has been received (e).
    10.450 s  server16 needs disk space for job 1 and asks server14 and server15 (b, round 1).
    10.454 s  server14 can't help server16 with job 1 (b).
    10.454 s  server15 reserves disk space for server16's job 1.
    10.454 s  server15 has 20.0 MiB free and offers server16 disk space for job 1 (c).
    10.457 s  server16 hands job 1 over to server15 via the LAN (a).
    10.907 s  server15 confirms to server16 that it has job 1 on disk (d).
   130.450 s  ws55 asks server16 for the image of job 1 (f).
   130.451 s  server16 forwards ws55's request for the image of job 1 to server15 (g).
   132.507 s  server15 sends ws55 the image of job 1 (a).
   132.956 s  Job 1 is delivered after 2 min 03 s.
   132.956 s  server15 tells server16 that the client has the image of job 1 (h).
   132.960 s  server16 acknowledges server15's message about job 1 (y).
