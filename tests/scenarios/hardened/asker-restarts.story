     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 finds no idle line for job 1 and asks server15 and server16 (i, round 1).
    11.119 s  server15 reserves disk space and a line for server14's job 1.
    11.119 s  server15 has an idle line and offers server14 a line for job 1 (j).
    11.122 s  server16 reserves disk space and a line for server14's job 1.
    11.122 s  server16 has an idle line and offers server14 a line for job 1 (j).
    11.125 s  server14 tells server16 that its help with job 1 is no longer needed (x, round 1).
    11.128 s  The unused reservation at server16 for server14's job 1 is released.
    16.257 s  server14 hands job 1 over to server15 via the LAN (k).
    16.339 s  server15 confirms to server14 that it has job 1 on disk (d).
    30.107 s  server15 starts sending job 1 to fax57 (k).
    47.251 s  Page 1 of job 1 is confirmed at server15.
    60.000 s  server14 goes down.
    65.545 s  Page 2 of job 1 is confirmed at server15.
    70.000 s  server14 is up again.
    70.000 s  server14 asks server15 for the status of job 1 (r, round 1).
    70.001 s  server15 confirms to server14 that it has job 1 on disk (d).
    70.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
    83.839 s  Page 3 of job 1 is confirmed at server15.
   102.133 s  Page 4 of job 1 is confirmed at server15.
   120.427 s  Page 5 of job 1 is confirmed at server15.
   120.427 s  Job 1 is delivered after 1 min 50 s.
   122.755 s  server15 tells server14 that job 1 has been sent (m).
   122.756 s  server14 acknowledges server15's message about job 1 (y).
   122.756 s  server14 tells pc52 that job 1 has been sent (m).
